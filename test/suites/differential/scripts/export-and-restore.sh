# needs: cluster
kubectl create secret generic db --from-literal=password=secret
kubectl create configmap settings --from-literal=mode=debug
kubectl delete secret "$UNSET"
echo "exit $?"
kubectl get configmap settings -o yaml > settings.yaml
kubectl delete configmap settings
kubectl apply -f settings.yaml
