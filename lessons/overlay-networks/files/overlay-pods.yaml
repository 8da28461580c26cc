apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  terminationGracePeriodSeconds: 1
  nodeSelector:
    kubernetes.io/hostname: node-1
  containers:
    - name: client
      image: busybox
      command: [sleep, 1d]
---
apiVersion: v1
kind: Pod
metadata:
  name: web-a
spec:
  terminationGracePeriodSeconds: 1
  nodeSelector:
    kubernetes.io/hostname: node-2
  containers:
    - name: web-a
      image: traefik/whoami
---
apiVersion: v1
kind: Pod
metadata:
  name: web-b
spec:
  terminationGracePeriodSeconds: 1
  nodeSelector:
    kubernetes.io/hostname: node-3
  containers:
    - name: web-b
      image: traefik/whoami
