# needs: cluster
kubectl get pod web -n missing
kubectl label pod web -n missing a=b
kubectl create deployment web --image=nginx --replicas=0
kubectl set image nginx=nginx:1.26 deployment/web
kubectl set image deployment/web nginx=
kubectl set serviceaccount deployment/web Builder
printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n   labels: {}\n' | kubectl create -f -
printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name:a\n' | kubectl create -f -
printf 'apiVersion: v1\nkind: pod\nmetadata:\n  name: a\n' | kubectl create -f -
