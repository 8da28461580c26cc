apiVersion: apps/v1
kind: Deployment
metadata:
  name: homepage
spec:
  selector:
    matchLabels:
      app: homepage
  template:
    metadata:
      labels:
        app: homepage
    spec:
      containers:
        - name: app
          image: ghcr.io/knative/helloworld-go
          env:
            - name: TARGET
              value: from homepage
---
apiVersion: v1
kind: Service
metadata:
  name: homepage
spec:
  selector:
    app: homepage
  ports:
    - port: 80
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders-v1
spec:
  selector:
    matchLabels:
      app: orders-v1
  template:
    metadata:
      labels:
        app: orders-v1
    spec:
      containers:
        - name: app
          image: ghcr.io/knative/helloworld-go
          env:
            - name: TARGET
              value: from orders-v1
---
apiVersion: v1
kind: Service
metadata:
  name: orders-v1
spec:
  selector:
    app: orders-v1
  ports:
    - port: 80
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders-v2
spec:
  selector:
    matchLabels:
      app: orders-v2
  template:
    metadata:
      labels:
        app: orders-v2
    spec:
      containers:
        - name: app
          image: ghcr.io/knative/helloworld-go
          env:
            - name: TARGET
              value: from orders-v2
---
apiVersion: v1
kind: Service
metadata:
  name: orders-v2
spec:
  selector:
    app: orders-v2
  ports:
    - port: 80
      targetPort: 8080
