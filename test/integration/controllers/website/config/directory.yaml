# Lists every Website. It has no owner, so only the controller's finalizer removes an entry.
apiVersion: v1
kind: ConfigMap
metadata:
  name: websites
  namespace: kube-public
