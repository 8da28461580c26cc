# The path of a command is a file that can be tested, run, linked and copied.
for t in kubectl jq helm sleep bash; do
  for p in "$(command -v $t)" "$(which $t)" "$(type -P $t)"; do [ -x "$p" ] && [[ -f $p && -s $p ]]; done
done
"$(command -v jq)" -n 1; "$(which echo)" a; [ -x /bin/sh ]; [ -x /usr/bin/missing ]; ls /usr/bin/xarg?
ln -s "$(which sed)" link; cp "$(which sed)" copy; echo a | ./link s/a/b/ | ./copy p; readlink -f link; rm link copy
sed() { :; }
command -v sed cd missing if /bin/sh; type -p sed cd; type -P sed pwd; type -ft sed; which sed cd; type -t type sleep
command -v missing; command -v ''; which; type -P cd
mkdir bin; echo : > bin/lab; PATH=$PWD/bin:$PATH; lab
