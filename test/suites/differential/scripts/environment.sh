# What a command inherits, and how it is found.
export A=1 = B=2
env -u A bash -c 'echo "$A,$B"'; env -i C=3 bash -c 'echo "$B,$C"'
jq -nc '[env.A, $ENV.B, {env: 1}.env]'
mkdir bin; PATH=$PATH:~/bin
printf '#!/bin/bash -e\necho "$@"; false; echo unreachable\n' > bin/strict
printf '#!/bin/sed -f\ns/a/b/\n' > bin/filter
chmod +x bin/*
echo a | filter | xargs strict; bash -c 'strict c'
echo a | xargs missing; echo $?
timeout 0.1 sleep infinity; echo $?; timeout 0 sleep 0.1; echo $?
set -- -f; getopts :f: option; echo "$option $OPTIND"
set -x; for i in $A; do case $i in *) ;; esac; done
