apiVersion: apps/v1
kind: Deployment
metadata:
  name: wiki-v1
spec:
  selector:
    matchLabels:
      app: wiki-v1
  template:
    metadata:
      labels:
        app: wiki-v1
    spec:
      containers:
        - name: app
          image: ghcr.io/knative/helloworld-go
          env:
            - name: TARGET
              value: from wiki-v1
---
apiVersion: v1
kind: Service
metadata:
  name: wiki-v1
spec:
  selector:
    app: wiki-v1
  ports:
    - port: 80
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wiki-v2
spec:
  selector:
    matchLabels:
      app: wiki-v2
  template:
    metadata:
      labels:
        app: wiki-v2
    spec:
      containers:
        - name: app
          image: ghcr.io/knative/helloworld-go
          env:
            - name: TARGET
              value: from wiki-v2
---
apiVersion: v1
kind: Service
metadata:
  name: wiki-v2
spec:
  selector:
    app: wiki-v2
  ports:
    - port: 80
      targetPort: 8080
