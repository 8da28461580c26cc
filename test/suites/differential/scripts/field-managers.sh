# needs: cluster
kubectl create deployment web --image=nginx --replicas=0
kubectl scale deployment web --replicas=1
mkdir -p shop/templates
printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' > shop/Chart.yaml
kubectl create configmap shop --from-literal=mode='v{{ .Release.Revision }}' --dry-run=client -o yaml > shop/templates/settings.yaml
helm install shop shop --server-side=false > /dev/null
helm upgrade shop shop --server-side=true > /dev/null
kubectl get secrets -o jsonpath='{..manager}' --show-managed-fields
