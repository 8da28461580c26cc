# needs: cluster
kubectl create namespace shop --dry-run=client -o yaml | kubectl apply -f -
# Without objects, pruning would delete every applied namespace.
echo | kubectl apply --prune --all --prune-allowlist=core/v1/Namespace -f -
kubectl run web --image=nginx
kubectl run web --image=nginx --port=80 --expose
kubectl patch namespace shop --dry-run=server -p '{}'
kubectl patch namespace shop --dry-run=server -p '{"metadata":{"labels":{"team":"a"}}}'
