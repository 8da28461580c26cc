mkdir a b; kubectl=$(command -v kubectl)
PATH=~/a $kubectl plugin list
for name in hi hi-there my_tool create-thing; do printf '#!/bin/sh\necho "${0##*/}" "$@" $V; cat; exit 3\n' > a/kubectl-$name; done
chmod +x a/*; PATH=$PATH:~/a:~/b
echo input | V=1 kubectl hi you -n x; kubectl hi there a/b; kubectl hi --flag there; kubectl my-tool; kubectl create thing x
kubectl -n x hi; kubectl nothing-like-it
PATH=~/a:~/missing $kubectl plugin list --name-only
for name in hi version create-namespace; do cp a/kubectl-hi b/kubectl-$name; done; touch b/kubectl-plaintext
kubectl create namespace x --dry-run=client -o name; kubectl plaintext
PATH=~/a:~/b $kubectl plugin list
kubectl plugin > /dev/null 2>&1
