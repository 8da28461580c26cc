parse() { getopt -n deploy -o n:vo:: -l namespace:,verbose,version,output:: -- "$@"; }
parse web -vn "it's" --namespace=a --name b -oyaml --output -- -x
parse -x; parse --nope; parse -n; parse --namespace; parse --verbose=1
getopt -o +v -- -v a -v; getopt ab: -a -b c d; getopt -T; getopt -a -o '' -l all -- -all
echo 'echo ran' > f; install f g; ./g; install -m 600 f g; install -D f a/b/c; install -d -m 700 d/e; install -vt d f g
install -b f g; install missing g; install f f; install -m 644 /dev/null empty; echo text | install /dev/stdin piped
