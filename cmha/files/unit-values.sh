# Of the unit $1, the values of the properties that match $2, but for a job that isn't there. All properties are
# asked for, since RHEL 7's systemctl fails at one that it doesn't know. Each release of systemd escapes the \x2d in a
# mount's name once more, and in its own way.
unit_values() {
    timeout 5 systemctl show --all -- "$1" | sed -nE "/^Job=0?\$/d; s/^($2)=(.+)/\\2/p" | sed 's/"//g; s/\\\\/\\/g; s/\\x5c/\\/g'
}
