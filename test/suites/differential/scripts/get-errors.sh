# needs: cluster
printf 'apiVersion: v9\nkind: Foo\nmetadata: {name: a}\n' > unknown.yaml
printf 'apiVersion: v1\nkind: Namespace\nmetadata: {name: default}\n---\n' | cat - unknown.yaml > mixed.yaml
printf 'a: b: c\n' > broken.yaml
for file in unknown mixed broken missing; do
  kubectl get -f $file.yaml >/dev/null
done
kubectl get -f unknown.yaml -o name
kubectl get -f - < unknown.yaml
kubectl -n get pods
kubectl create cm a --dry-run=client -o jsonpath="{"\n"}"
for type in deployments.apps.spec.replicas ingresses.networking.k8s.io.spec.ingressClassName jobs.batch jobs.apps; do
  kubectl explain $type | sed -n 1,5p
done
