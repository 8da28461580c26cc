# needs: cluster
kubectl run web --image=nginx --overrides='{"spec":{"nodeName":"node-1"}}'
kubectl wait --for=condition=Ready pod/web
kubectl drain node-1 --force --pod-selector run=web --dry-run=server
kubectl create pdb web --selector=run=web --min-available=1
kubectl wait --for=jsonpath='{.status.currentHealthy}'=1 pdb/web
kubectl drain node-1 --force --pod-selector run=web --dry-run=server --timeout=3s
kubectl get pod web -o jsonpath='{.metadata.name} {.metadata.deletionTimestamp}'
