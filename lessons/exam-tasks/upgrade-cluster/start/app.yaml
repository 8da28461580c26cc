apiVersion: apps/v1
kind: Deployment
metadata:
  name: @{app}
  namespace: @{ns}
spec:
  replicas: 2
  selector:
    matchLabels:
      app: @{app}
  template:
    metadata:
      labels:
        app: @{app}
    spec:
      terminationGracePeriodSeconds: 1
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app: @{app}
      containers:
        - name: app
          image: nginx
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: @{app}
  namespace: @{ns}
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: @{app}
