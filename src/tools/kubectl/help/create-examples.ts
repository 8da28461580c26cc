// Help examples for creating objects.

export const createExamples = {
  create: {
    'Create the objects in a manifest': 'kubectl create -f pod.yaml',
    'Read the manifest from a pipe': 'cat pod.yaml | kubectl create -f -',
    'Review the manifest in the editor first': 'kubectl create -f pod.yaml --edit',
  },
  'create deployment': {
    'One replica of nginx': 'kubectl create deployment web --image=nginx',
    'Three replicas that declare port 80': 'kubectl create deployment web --image=nginx --replicas=3 --port=80',
    "Replace the image's command": 'kubectl create deployment worker --image=busybox -- sleep 3600',
    'Two containers in each pod': 'kubectl create deployment web --image=nginx --image=redis',
    'Write a manifest to edit, and create nothing':
      'kubectl create deployment web --image=nginx --dry-run=client -o yaml > web.yaml',
  },
  'create job': {
    'Run a command to completion': 'kubectl create job greet --image=busybox -- echo hello',
    'Trigger a CronJob now': 'kubectl create job backup-now --from=cronjob/backup',
    'Write a manifest, to add completions or parallelism':
      'kubectl create job greet --image=busybox --dry-run=client -o yaml -- echo hello > job.yaml',
  },
  'create cronjob': {
    'Run every five minutes': "kubectl create cronjob ping --image=busybox --schedule='*/5 * * * *' -- echo ping",
    'Run daily at 02:30, with a new pod for each retry':
      "kubectl create cronjob backup --image=busybox --schedule='30 2 * * *' --restart=Never -- echo saved",
  },
  'create configmap': {
    'From keys and values': 'kubectl create configmap app --from-literal=mode=fast --from-literal=workers=4',
    'From a file, with its name as the key': 'kubectl create configmap app --from-file=app.env',
    'From a file, under another key': 'kubectl create configmap app --from-file=settings=app.env',
    'One key for each file in a directory': 'kubectl create configmap pages --from-file=site/',
    'One key for each KEY=value line': 'kubectl create configmap app --from-env-file=app.env',
  },
  'create namespace': { 'Create the namespace shop': 'kubectl create namespace shop' },
  'create secret docker-registry': {
    'Credentials for imagePullSecrets':
      'kubectl create secret docker-registry pull --docker-server=registry.example --docker-username=ann --docker-password=changeme',
    'Reuse the file that docker login wrote': 'kubectl create secret docker-registry pull --from-file=config.json',
  },
  'create secret generic': {
    'From keys and values, which kubectl encodes in base64':
      'kubectl create secret generic db --from-literal=user=shop --from-literal=password=changeme',
    'From a file, with its name as the key': 'kubectl create secret generic signing --from-file=tls.key',
    'From a file, under another key': 'kubectl create secret generic signing --from-file=private=tls.key',
    'One key for each KEY=value line': 'kubectl create secret generic db --from-env-file=app.env',
    'With a type other than Opaque':
      'kubectl create secret generic login --type=kubernetes.io/basic-auth --from-literal=username=ann',
  },
  'create secret tls': {
    'From a certificate and its key, both in PEM format':
      'kubectl create secret tls shop-tls --cert=tls.crt --key=tls.key',
  },
  'create serviceaccount': {
    'An identity for pods in the namespace shop': 'kubectl create serviceaccount deployer -n shop',
  },
  'create ingress': {
    'Route exactly one path to port 80 of the Service web':
      "kubectl create ingress shop --rule='shop.example/cart=web:80'",
    'Route a path prefix (pathType: Prefix)': "kubectl create ingress shop --rule='shop.example/api*=api:8080'",
    'Match any host, and select the controller': "kubectl create ingress shop --class=nginx --rule='/*=web:80'",
    'Two paths on one host':
      "kubectl create ingress shop --rule='shop.example/*=web:80' --rule='shop.example/api*=api:8080'",
    'Two hosts, with named Service ports':
      "kubectl create ingress shop --rule='shop.example/*=web:http' --rule='api.example/*=api:http'",
    'Terminate TLS with the Secret shop-tls': "kubectl create ingress shop --rule='shop.example/*=web:80,tls=shop-tls'",
    'Configure the controller with an annotation':
      "kubectl create ingress shop --rule='/app*=web:80' --annotation=nginx.ingress.kubernetes.io/rewrite-target=/",
    'Send unmatched requests to a default backend':
      "kubectl create ingress shop --rule='/api*=api:8080' --default-backend=web:80",
  },
  'create service clusterip': {
    'Forward port 80 to port 8080 of the pods labelled app=web': 'kubectl create service clusterip web --tcp=80:8080',
    'A headless Service': 'kubectl create service clusterip db --clusterip=None',
  },
  'create service externalname': {
    'A DNS alias for a host outside the cluster': 'kubectl create service externalname db --external-name=db.example',
  },
  'create service loadbalancer': {
    'Request an external IP address for the pods labelled app=web':
      'kubectl create service loadbalancer web --tcp=80:8080',
  },
  'create service nodeport': {
    'Open port 30080 on every node': 'kubectl create service nodeport web --tcp=80:8080 --node-port=30080',
  },
  'create clusterrole': {
    'Read cluster-scoped resources':
      'kubectl create clusterrole inventory --verb=get,list,watch --resource=nodes,persistentvolumes',
    'Access one named object': 'kubectl create clusterrole one-node --verb=get --resource=nodes --resource-name=node-1',
    'Name a resource with its API group':
      'kubectl create clusterrole deployer --verb=create --resource=deployments.apps',
    'Access a subresource': 'kubectl create clusterrole log-reader --verb=get --resource=pods/log',
    'Access a URL that is not a resource': 'kubectl create clusterrole scraper --verb=get --non-resource-url=/metrics',
    'Combine all ClusterRoles that have a label': 'kubectl create clusterrole support --aggregation-rule=team=support',
  },
  'create clusterrolebinding': {
    'Let a user and a group read in all namespaces':
      'kubectl create clusterrolebinding auditors --clusterrole=view --user=ann --group=audit',
    'Bind a ServiceAccount, written NAMESPACE:NAME':
      'kubectl create clusterrolebinding deployer --clusterrole=edit --serviceaccount=shop:deployer',
  },
  'create poddisruptionbudget': {
    'Keep two pods available during a drain':
      'kubectl create poddisruptionbudget web --selector=app=web --min-available=2',
    'Evict at most a quarter of the pods at once':
      'kubectl create poddisruptionbudget web --selector=app=web --max-unavailable=25%',
  },
  'create priorityclass': {
    'A class that preempts pods with lower values':
      "kubectl create priorityclass urgent --value=5000 --description='Customer traffic'",
    'The class of pods that name none': 'kubectl create priorityclass normal --value=100 --global-default',
    'Schedule early, but preempt nothing': 'kubectl create priorityclass batch --value=500 --preemption-policy=Never',
  },
  'create quota': {
    'Limit the totals of a namespace': 'kubectl create quota compute --hard=requests.cpu=2,limits.memory=4Gi,pods=10',
    'Count only pods without requests or limits': 'kubectl create quota unbounded --hard=pods=3 --scopes=BestEffort',
  },
  'create role': {
    'Read pods and Services': 'kubectl create role reader --verb=get,list,watch --resource=pods,services',
    'Access one named object':
      'kubectl create role app-config --verb=get,update --resource=configmaps --resource-name=app',
    'Every verb on a resource of the group apps': "kubectl create role deployer --verb='*' --resource=deployments.apps",
    'Access a subresource': 'kubectl create role log-reader --verb=get --resource=pods,pods/log',
  },
  'create rolebinding': {
    'Grant a Role to a user': 'kubectl create rolebinding ann-reads --role=reader --user=ann',
    'Bind a ServiceAccount, written NAMESPACE:NAME':
      'kubectl create rolebinding deployer --role=deployer --serviceaccount=shop:deployer',
    'Grant a ClusterRole within one namespace':
      'kubectl create rolebinding developers --clusterrole=edit --group=dev -n shop',
  },
  'create token': {
    'A token for the ServiceAccount default': 'kubectl create token default',
    'Set its lifetime and audience': 'kubectl create token default --duration=2h --audience=vault',
    'Valid only while a pod exists': 'kubectl create token default --bound-object-kind=Pod --bound-object-name=web',
  },
  run: {
    'A single pod': 'kubectl run web --image=nginx',
    'Declare a port and set labels': 'kubectl run web --image=nginx --port=80 --labels=app=web,tier=frontend',
    'Set environment variables': 'kubectl run web --image=nginx --env=MODE=fast --env=WORKERS=4',
    'Also create a ClusterIP Service': 'kubectl run api --image=nginx --port=80 --expose',
    'Write a manifest to edit, and create nothing': 'kubectl run web --image=nginx --dry-run=client -o yaml > pod.yaml',
    'Open a shell in a temporary pod': 'kubectl run box --image=busybox -it --rm --restart=Never -- sh',
    "Pass arguments to the image's entrypoint": 'kubectl run cache --image=redis -- --maxmemory 32mb',
    'Replace the entrypoint': 'kubectl run box --image=busybox --command -- sleep 3600',
    'Set a field that has no flag': 'kubectl run web --image=nginx --overrides=\'{"spec":{"nodeName":"node-1"}}\'',
  },
  expose: {
    "Forward port 80 to port 8080 of a Deployment's pods": 'kubectl expose deployment web --port=80 --target-port=8080',
    'Open a port on every node': 'kubectl expose deployment web --port=80 --type=NodePort',
    "Select by a pod's labels, and name the Service": 'kubectl expose pod web --port=80 --name=preview',
    'Forward UDP': 'kubectl expose deployment web --port=53 --protocol=UDP --name=dns',
    'A headless Service': 'kubectl expose deployment web --cluster-ip=None --name=peers',
    'Print the Service for a manifest': 'kubectl expose -f web.yaml --port=80 --dry-run=client -o yaml',
  },
  autoscale: {
    'Keep average CPU usage at 60% of the request': 'kubectl autoscale deployment web --min=2 --max=6 --cpu=60%',
    'Target an amount of memory for each pod': 'kubectl autoscale deployment web --max=6 --memory=128Mi',
  },
};
