# --- how the agents ask a tool ---
#
# A tool can fail, hang or print nothing, and none of that is an answer. So each one runs under a time limit, a
# function tells whether it has answered, and the shell itself takes the answer apart. A function that looks fails
# if it has got no answer.

# One try of at most $1 seconds. The function $2 judges tool_code and output; the command follows. With
# local errors=1, output has the tool's error messages too.
try_tool() {
    local seconds="$1" is_answer="$2" left
    shift 2
    read_clock
    left=$((END - clock))
    [ "$seconds" -le "$left" ] || seconds=$((left >= RESERVE ? left : RESERVE - 1))
    { output=$(LC_ALL=C timeout -s KILL "$seconds" "$@" 2>&"$errors"); } 2>/dev/null
    tool_code=$?
    ! has_timed_out && "$is_answer"
}

# For what an action can't do without; $1 is the function that judges. It asks for half of the time that is left.
look() {
    local limit=2 END="$END"
    read_clock
    END=$(((END + clock) / 2))
    until try_tool "$limit" "$@"; do
        if is_over; then
            return 1
        elif has_timed_out; then
            limit=$((limit * 2)) # the host may be busy
        else
            sleep 1
        fi
    done
    return 0
}

# As try_tool, for what an action can do without. It asks twice, and sets is_unsure if that was in vain.
glance() {
    try_tool "$@" && return 0
    if [ "$tool_code" -ne 127 ] && ! is_over; then
        sleep 1
        try_tool "$@" && return 0
    fi
    is_unsure=true output=''
    return 1
}

errors=2 is_unsure=false

has_timed_out() {
    [ "$tool_code" -eq 124 ] || [ "$tool_code" -eq 137 ]
}

has_succeeded() {
    [ "$tool_code" -eq 0 ]
}

has_output() {
    has_succeeded && [ -n "$output" ]
}

# Where nothing may be the answer, the tool is made to print a last line.
has_last_line() {
    case $NEWLINE$output in *"${NEWLINE}end" | *"$NEWLINE/dev/null:0") ;; *) return 1 ;; esac
}

has_properties() { # RHEL 7's systemctl exits with 1 at a property that it doesn't know
    case $output in *=*) ;; *) return 1 ;; esac
}

is_pacemakers_answer() {
    has_succeeded || is_unknown_to_pacemaker
}

is_unknown_to_pacemaker() { # before Pacemaker 2 and since
    [ "$tool_code" -eq 6 ] || [ "$tool_code" -eq 105 ]
}

# Sets property to the value of $1 in what systemctl show has just printed.
pick_property() {
    property=$NEWLINE$output
    case $property in
        *"$NEWLINE$1="*) property=${property#*"$NEWLINE$1="} property=${property%%"$NEWLINE"*} ;;
        *) property='' ;;
    esac
}

# Sets found to what the awk program $2 leaves in its variable of that name, after the file $1. A file that isn't
# there has nothing. What follows takes the place of look.
search_file() {
    local file="$1" program="$2" errors=1
    shift 2
    [ $# -gt 0 ] || set -- look
    "$@" is_searched awk "NR > 5000 { exit } $program"' END { print "found=" found; print "end" }' "$file" || return
    pick_property found
    found=$property
}

is_searched() {
    case $tool_code-$output in
        0-*) has_last_line ;;
        2-*'No such file'*) ;;
        *) return 1 ;;
    esac
}
