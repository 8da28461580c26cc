// Help examples for inspecting and debugging objects.

export const inspectExamples = {
  get: {
    'List pods with their IP addresses and nodes': 'kubectl get pods -o wide',
    'List several types in all namespaces': 'kubectl get deployments,services -A',
    'Print a whole object': 'kubectl get deployment web -o yaml',
    'Filter by label, and show all labels': 'kubectl get pods -l app=web --show-labels',
    'Filter by field': 'kubectl get pods --field-selector=spec.nodeName=node-1',
    'Sort by age': 'kubectl get pods --sort-by=.metadata.creationTimestamp',
    'Watch for changes': 'kubectl get pods -w',
    'Print one field': "kubectl get pod web -o jsonpath='{.status.podIP}'",
    'Print a line for each object':
      'kubectl get pods -o jsonpath=\'{range .items[*]}{.metadata.name} {.spec.nodeName}{"\\n"}{end}\'',
    'Choose the columns': "kubectl get pods -o custom-columns='POD:.metadata.name,IMAGES:.spec.containers[*].image'",
    'Decode a value of a Secret': "kubectl get secret db -o jsonpath='{.data.password}' | base64 -d",
    'List the objects of a manifest': 'kubectl get -f web.yaml',
    'Log the API requests': 'kubectl get pods -v=6',
    'Request an API path': 'kubectl get --raw /apis/apps/v1',
  },
  describe: {
    "Show a pod's state and events": 'kubectl describe pod web',
    "Show a node's conditions, taints and allocated resources": 'kubectl describe node node-1',
    'Select by label': 'kubectl describe pods -l app=web',
    'Describe the objects of a manifest': 'kubectl describe -f web.yaml',
  },
  explain: {
    'List the fields of a kind': 'kubectl explain cronjob',
    'Read about a nested field': 'kubectl explain pod.spec.containers.livenessProbe',
    'Print the tree of fields below one': 'kubectl explain ingress.spec --recursive',
    'Choose the API version': 'kubectl explain hpa.spec --api-version=autoscaling/v2',
  },
  events: {
    "List the namespace's events, oldest first": 'kubectl events',
    'List warnings from all namespaces': 'kubectl events -A --types=Warning',
    'Follow the events of one object': 'kubectl events --for=pod/web --watch',
  },
  logs: {
    "Print a pod's log": 'kubectl logs web',
    'Follow one container': 'kubectl logs web -c nginx -f',
    'Read the log from before the last restart': 'kubectl logs web --previous',
    'The last 50 lines, with timestamps': 'kubectl logs web --tail=50 --timestamps',
    'The last ten minutes': 'kubectl logs web --since=10m',
    'Every container of the labelled pods, with the source of each line':
      'kubectl logs -l app=web --all-containers --prefix',
    'One pod of a workload': 'kubectl logs deployment/web',
    'Every pod of a workload': 'kubectl logs deployment/web --all-pods',
  },
  exec: {
    'Run a command': 'kubectl exec web -- env',
    'Open a shell in one container': 'kubectl exec -it web -c nginx -- sh',
    'Expand variables in the container, not in this terminal': "kubectl exec web -- sh -c 'echo $HOSTNAME'",
    'Use one pod of a workload': 'kubectl exec deployment/web -- cat /etc/resolv.conf',
  },
  attach: {
    'Follow the main process of one pod of a workload': 'kubectl attach deployment/web',
    'Type into a container that has stdin and a TTY': 'kubectl attach -it web -c nginx',
  },
  cp: {
    'Upload a directory': 'kubectl cp site web:/usr/share/nginx/html',
    'Upload a file to one container': 'kubectl cp app.env web:/tmp/app.env -c nginx',
    'Download from a pod in the namespace shop': 'kubectl cp shop/web:/etc/hosts hosts.txt',
  },
  'port-forward': {
    'Forward local port 8080 to port 80 of a pod': 'kubectl port-forward pod/web 8080:80',
    'Forward to one pod of a Service, in the background': 'kubectl port-forward service/web 8080:80 &',
    'Forward two ports': 'kubectl port-forward deployment/web 8080:80 8443:443',
  },
  debug: {
    'Add an ephemeral container with a shell': 'kubectl debug web -it --image=busybox',
    'Also see the processes of the container nginx': 'kubectl debug web -it --image=busybox --target=nginx',
    'Copy a crashing pod, with a shell as its command': 'kubectl debug web -it --copy-to=web-debug -c nginx -- sh',
    'Copy a pod with another image': 'kubectl debug web --copy-to=web-debug --set-image=nginx=nginx:1.26',
    "Open a shell with a node's files under /host": 'kubectl debug node/node-1 -it --image=busybox',
  },
  'top node': { 'Rank nodes by CPU usage': 'kubectl top node --sort-by=cpu' },
  'top pod': {
    'Rank the pods of all namespaces by memory usage': 'kubectl top pod -A --sort-by=memory',
    'Show each container of the labelled pods': 'kubectl top pod -l app=web --containers',
  },
  wait: {
    'Wait until the labelled pods are ready': 'kubectl wait pods -l app=web --for=condition=Ready',
    'Wait up to five minutes for a Job': 'kubectl wait job/greet --for=condition=Complete --timeout=5m',
    'Wait for a field to have a value': "kubectl wait pvc/data --for=jsonpath='{.status.phase}'=Bound",
    'Wait until an object exists': 'kubectl wait secret/db --for=create',
    'Wait until it is gone': 'kubectl wait pod/web --for=delete',
  },
};
