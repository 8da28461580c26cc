# needs: cluster
kubectl create deployment web --image=nginx --dry-run=client -o yaml | kubectl set sa --local -f - builder -o yaml
echo '{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "a"}}' | kubectl label --local -f - a=b -o yaml
KUBECONFIG=lab.conf kubectl config set-context dev --cluster=lab --user=ann
for value in true false; do kubectl create configmap "dry-$value" --dry-run=$value 2>&1 | sed 's/^W.*\] //'; done
