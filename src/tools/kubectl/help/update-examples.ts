// Help examples for changing and deleting objects.

export const updateExamples = {
  apply: {
    'Create or update the objects in a manifest': 'kubectl apply -f web.yaml',
    'Apply a directory and its subdirectories': 'kubectl apply -R -f manifests/',
    'Apply a kustomization': 'kubectl apply -k overlays/production',
    'Read the manifest from a pipe': 'cat web.yaml | kubectl apply -f -',
    'Validate on the server, and store nothing': 'kubectl apply -f web.yaml --dry-run=server',
    'Merge on the server, taking over fields from other managers':
      'kubectl apply -f web.yaml --server-side --force-conflicts',
    'Recreate an object if an immutable field changed': 'kubectl apply -f pod.yaml --force',
    'Also delete labelled objects that are no longer in the manifests':
      'kubectl apply -f manifests/ --prune -l app=web',
  },
  'apply edit-last-applied': {
    'Edit the configuration that the next apply compares with': 'kubectl apply edit-last-applied deployment/web',
  },
  'apply set-last-applied': {
    'Adopt an object that was created without apply': 'kubectl apply set-last-applied -f web.yaml --create-annotation',
  },
  'apply view-last-applied': {
    'Print the manifest that was last applied': 'kubectl apply view-last-applied deployment/web',
  },
  diff: {
    'Preview an apply; the exit code is 1 if anything would change': 'kubectl diff -f web.yaml',
    'Preview a server-side apply': 'kubectl diff -f web.yaml --server-side',
    'Include what pruning would delete': 'kubectl diff -f manifests/ --prune -l app=web',
  },
  kustomize: {
    'Print the objects of an overlay': 'kubectl kustomize overlays/production',
    'Save them in a file': 'kubectl kustomize overlays/production -o all.yaml',
  },
  convert: {
    'Update a manifest that uses a removed API version': 'kubectl convert -f web.yaml --output-version=apps/v1',
  },
  edit: {
    'Open a Deployment in the editor': 'kubectl edit deployment web',
    'Edit as JSON, and print the resulting patch': 'kubectl edit service/web -o json --output-patch',
    'Edit a subresource': 'kubectl edit deployment web --subresource=scale',
  },
  patch: {
    'Set one field': 'kubectl patch service web -p \'{"spec":{"type":"NodePort"}}\'',
    'Change one container, matched by name':
      'kubectl patch pod web -p \'{"spec":{"containers":[{"name":"nginx","image":"nginx:1.26"}]}}\'',
    'Remove a key with a merge patch, which custom resources also accept':
      'kubectl patch configmap app --type=merge -p \'{"data":{"mode":null}}\'',
    'Address a list item by its index':
      'kubectl patch service web --type=json -p \'[{"op":"replace","path":"/spec/ports/0/port","value":81}]\'',
    'Read the patch from a file': 'kubectl patch deployment web --patch-file=patch.yaml',
    'Patch a subresource':
      'kubectl patch deployment web --subresource=scale --type=merge -p \'{"spec":{"replicas":4}}\'',
  },
  replace: {
    'Overwrite a whole object': 'kubectl replace -f web.yaml',
    'Delete and recreate a pod, to change an immutable field': 'kubectl replace -f pod.yaml --force',
  },
  delete: {
    'Delete by name': 'kubectl delete deployment web',
    'Delete objects of several types': 'kubectl delete deployment/web service/web',
    'Delete the objects in a manifest': 'kubectl delete -f web.yaml',
    'Delete by label': 'kubectl delete pods -l app=web',
    'Delete completed pods': 'kubectl delete pods --field-selector=status.phase=Succeeded',
    'Delete every pod in a namespace': 'kubectl delete pods --all -n shop',
    'Shorten the grace period to one second': 'kubectl delete pod web --now',
    'Remove a pod without waiting for its node': 'kubectl delete pod web --force --grace-period=0',
    'Keep the dependents': 'kubectl delete deployment web --cascade=orphan',
  },
  label: {
    'Add a label': 'kubectl label node node-1 disk=ssd',
    'Change a value': 'kubectl label pod web app=shop --overwrite',
    'Label the pods that have another label': 'kubectl label pods -l app=web tier=frontend',
    'Label every pod in the namespace': 'kubectl label pods --all env=test',
    'Remove a label': 'kubectl label pod web app-',
  },
  annotate: {
    'Add an annotation': "kubectl annotate service web owner='Shop team'",
    'Set the change cause that rollout history shows':
      "kubectl annotate deployment web kubernetes.io/change-cause='Upgrade nginx' --overwrite",
    'Remove an annotation': 'kubectl annotate service web owner-',
  },
  scale: {
    'Run four replicas': 'kubectl scale deployment web --replicas=4',
    'Scale only if there is one replica now': 'kubectl scale deployment web --current-replicas=1 --replicas=4',
    'Stop every Deployment in the namespace': 'kubectl scale deployment --all --replicas=0',
    'Wait up to a minute for the new size': 'kubectl scale -f web.yaml --replicas=2 --timeout=1m',
  },
  'set env': {
    'Set a variable in every container': 'kubectl set env deployment/web MODE=fast',
    'Remove it from one container': 'kubectl set env deployment/web -c nginx MODE-',
    'List the variables and resolve their references': 'kubectl set env deployment/web --list --resolve',
    'Reference every key of a ConfigMap, with a prefix':
      'kubectl set env deployment/web --from=configmap/app --prefix=APP_',
    'Reference one key of a Secret': 'kubectl set env deployment/web --from=secret/db --keys=password',
    'Read KEY=value lines from a pipe': 'cat app.env | kubectl set env deployment/web -e -',
  },
  'set image': {
    'Roll out a new image for the container nginx': 'kubectl set image deployment/web nginx=nginx:1.26',
    'Change every container': "kubectl set image deployment/web '*=nginx:1.26'",
    'Print a changed manifest, and leave the cluster alone':
      'kubectl set image -f web.yaml nginx=nginx:1.26 --local -o yaml',
  },
  'set resources': {
    'Set requests and limits in every container':
      'kubectl set resources deployment/web --requests=cpu=50m,memory=64Mi --limits=memory=128Mi',
    'Change one container': 'kubectl set resources deployment/web -c nginx --limits=cpu=250m',
  },
  'set selector': { 'Switch a Service to other pods': 'kubectl set selector service web app=web,version=green' },
  'set serviceaccount': {
    'Run the pods as the ServiceAccount deployer': 'kubectl set serviceaccount deployment/web deployer',
  },
  'set subject': {
    'Add a user and a group to a binding': 'kubectl set subject rolebinding developers --user=ann --group=qa',
    'Add a ServiceAccount, written NAMESPACE:NAME':
      'kubectl set subject rolebinding developers --serviceaccount=shop:deployer',
  },
  rollout: {
    'Wait for a rollout to finish': 'kubectl rollout status deployment/web',
    'Return to the previous revision': 'kubectl rollout undo deployment/web',
  },
  'rollout history': {
    'List the revisions': 'kubectl rollout history deployment/web',
    'Show the pod template of one revision': 'kubectl rollout history deployment/web --revision=2',
  },
  'rollout pause': { 'Collect several changes for a single rollout': 'kubectl rollout pause deployment/web' },
  'rollout resume': { 'Roll out the changes made while paused': 'kubectl rollout resume deployment/web' },
  'rollout restart': {
    'Replace the pods, for example after a ConfigMap changed': 'kubectl rollout restart deployment/web',
    'Restart every Deployment that has a label': 'kubectl rollout restart deployment -l app=web',
  },
  'rollout status': {
    'Wait up to two minutes for the rollout': 'kubectl rollout status deployment/web --timeout=2m',
    'Print the status without waiting': 'kubectl rollout status deployment/web --watch=false',
  },
  'rollout undo': {
    'Return to the previous revision': 'kubectl rollout undo deployment/web',
    'Return to a revision from rollout history': 'kubectl rollout undo deployment/web --to-revision=1',
    'Show the template that would be restored': 'kubectl rollout undo deployment/web --dry-run=client',
  },
};
