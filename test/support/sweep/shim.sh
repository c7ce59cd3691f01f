#!/bin/sh
# Stands on the PATH before the tool of its name. Without FAULT it notes the call, and what has been written.
# Otherwise the tool is at fault: always, or from its call FAULT_CALL on until the clock moves.
# shellcheck disable=SC2154
tool=${0##*/}
# shellcheck source=test/support/sweep/clock.sh
. "$SWEEP/clock.sh"

# Not by command -v, which prefers the shell's own
for folder in "$SWEEP_TOOLS" /usr/sbin /usr/bin /sbin /bin; do
    program=$folder/$tool
    [ ! -e "$program" ] || break
done

is_at_fault() {
    [ "$FAULT_CALL" -gt 0 ] || return 0
    read -r calls since <"$HOST/play/count"
    calls=$((calls + 1))
    [ "$calls" != "$FAULT_CALL" ] || since=$now
    echo "$calls $since" 1<>"$HOST/play/count"
    [ "$since" = "$now" ]
}

if [ -z "$FAULT" ]; then
    printf '%s\0' "$tool $*" >>"$HOST/play/calls"
    case "$*" in *"$HOST"/var/* | *"$HOST"/tmp/*) # the call may remove or rename a file
        PATH=$REAL_PATH find "$HOST/var" "$HOST/tmp" -type f -newermt @1 >>"$HOST/play/writes" 2>/dev/null
        ;;
    esac
elif is_at_fault; then
    printf '%s\0' "$tool $*" >>"$HOST/play/hit"
    case $FAULT-$tool in
        hangs-*) hang ;;
        fails-sleep) pass_time $((now + 1)) && exit 1 ;; # time passes also in a loop that doesn't sleep
        fails-guard) exit 2 ;; # as a shell that can't go on. 1 is one of the guard's answers.
        fails-*) exit 1 ;;
        *) exec "$program" "$@" >/dev/null ;;
    esac
fi
exec "$program" "$@"
