trap 'echo "$LINENO: $BASH_COMMAND: $?"' ERR
i=0; ((i++))
[[ $i == 2 ]]
true | grep -q "$i"
(exit 3)
A=1   ls  missing >/dev/null 2>&1
x=$(false)
f() { return 4; }
true && false >&2
for i in 1; do (( i > 1 )); done
trap 'echo "$(echo "$BASH_COMMAND")"' ERR EXIT
f
set -e; [[ -e missing ]]
