// Help examples for nodes, access and kubeconfig files.

export const clusterExamples = {
  'plugin list': { 'List the plugins in PATH': 'kubectl plugin list' },
  cordon: { 'Keep new pods off a node': 'kubectl cordon node-1' },
  uncordon: { 'Allow new pods again after maintenance': 'kubectl uncordon node-1' },
  drain: {
    'Cordon a node and evict its pods': 'kubectl drain node-1 --ignore-daemonsets',
    'Also evict pods that have no controller or that would lose emptyDir data':
      'kubectl drain node-1 --ignore-daemonsets --force --delete-emptydir-data',
  },
  taint: {
    'Repel new pods that lack a toleration': 'kubectl taint node node-1 gpu=true:NoSchedule',
    'Also evict running pods': 'kubectl taint node node-1 maintenance:NoExecute',
    'Taint the nodes that have a label': 'kubectl taint node -l disk=ssd storage:PreferNoSchedule',
    'Remove one taint': 'kubectl taint node node-1 gpu:NoSchedule-',
    'Remove every taint with a key': 'kubectl taint node node-1 gpu-',
  },
  'certificate approve': { 'Approve the CertificateSigningRequest ann': 'kubectl certificate approve ann' },
  'certificate deny': { 'Deny the CertificateSigningRequest ann': 'kubectl certificate deny ann' },
  'auth can-i': {
    'Check your own permission': 'kubectl auth can-i delete deployments',
    'Check a user in one namespace': 'kubectl auth can-i list secrets --as=ann -n shop',
    'Check a ServiceAccount in all namespaces':
      'kubectl auth can-i list pods -A --as=system:serviceaccount:shop:deployer',
    'Check a subresource': 'kubectl auth can-i create pods --subresource=exec',
    'Check a URL that is not a resource': 'kubectl auth can-i get /metrics',
    "List a user's permissions": 'kubectl auth can-i --list --as=ann',
  },
  'auth reconcile': {
    'Add the rules and subjects that are missing in the cluster': 'kubectl auth reconcile -f rbac.yaml',
  },
  'auth whoami': { 'Show your username and groups': 'kubectl auth whoami' },
  'api-resources': {
    'List resource types with their short names': 'kubectl api-resources',
    'List the cluster-scoped types': 'kubectl api-resources --namespaced=false',
    'Show the verbs of one API group': 'kubectl api-resources --api-group=apps -o wide',
    'Print only the names of types that can be listed': 'kubectl api-resources --verbs=list -o name',
  },
  'api-versions': { 'List the valid values of apiVersion': 'kubectl api-versions' },
  'cluster-info': { 'Show the URL of the control plane': 'kubectl cluster-info' },
  'cluster-info dump': {
    'Save the objects and logs of two namespaces':
      'kubectl cluster-info dump --namespaces=default,shop --output-directory=state',
  },
  proxy: { 'Serve the API in the background, for curl localhost:8080/api': 'kubectl proxy --port=8080 &' },
  version: { 'Show the versions of kubectl and the API server': 'kubectl version' },
  completion: { 'Load completion into bash; this terminal already has it': 'source <(kubectl completion bash)' },
  'config current-context': { 'Show which context is in use': 'kubectl config current-context' },
  'config delete-cluster': { 'Remove the cluster entry staging': 'kubectl config delete-cluster staging' },
  'config delete-context': {
    'Remove a context, and keep its cluster and user': 'kubectl config delete-context staging',
  },
  'config delete-user': { 'Remove the credentials of ann': 'kubectl config delete-user ann' },
  'config get-clusters': { 'List the cluster entries': 'kubectl config get-clusters' },
  'config get-contexts': {
    'List the contexts, with the current one marked': 'kubectl config get-contexts',
    'Print only their names': 'kubectl config get-contexts -o name',
  },
  'config get-users': { 'List the user entries': 'kubectl config get-users' },
  'config rename-context': { 'Rename staging to test': 'kubectl config rename-context staging test' },
  'config set': { 'Set one value by its path': 'kubectl config set contexts.staging.namespace shop' },
  'config set-cluster': {
    'Add a cluster and embed its CA certificate':
      'kubectl config set-cluster staging --server=https://staging.example:6443 --certificate-authority=tls.crt --embed-certs',
  },
  'config set-context': {
    'Change the default namespace': 'kubectl config set-context --current --namespace=shop',
    'Combine a cluster and a user': 'kubectl config set-context ann --cluster=drydock --user=ann',
  },
  'config set-credentials': {
    'Authenticate with a client certificate':
      'kubectl config set-credentials ann --client-certificate=tls.crt --client-key=tls.key --embed-certs',
    'Authenticate with a token': 'kubectl config set-credentials deployer --token="$TOKEN"',
  },
  'config unset': { 'Remove one value by its path': 'kubectl config unset contexts.staging.namespace' },
  'config use-context': { 'Switch to another context': 'kubectl config use-context kubernetes-admin@drydock' },
  'config view': {
    'Print the kubeconfig without its secrets': 'kubectl config view',
    'Export the current context with its credentials': 'kubectl config view --minify --flatten',
    'Print the default namespace': "kubectl config view --minify -o jsonpath='{..namespace}'",
  },
};
