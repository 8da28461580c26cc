apiVersion: v1
kind: Namespace
metadata:
  name: shop-metrics
---
apiVersion: v1
kind: Service
metadata:
  name: inventory
  namespace: shop-metrics
  labels: { app: inventory }
spec:
  selector: { app: inventory }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: inventory
  namespace: shop-metrics
spec:
  replicas: 1
  selector:
    matchLabels: { app: inventory }
  template:
    metadata:
      labels: { app: inventory }
    spec:
      containers:
        - name: inventory
          image: drydock.dev/shop:1.0
          args: [inventory]
---
apiVersion: v1
kind: Service
metadata:
  name: catalog
  namespace: shop-metrics
  labels: { app: catalog }
spec:
  selector: { app: catalog }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog
  namespace: shop-metrics
spec:
  replicas: 2
  selector:
    matchLabels: { app: catalog }
  template:
    metadata:
      labels: { app: catalog }
    spec:
      containers:
        - name: catalog
          image: drydock.dev/shop:1.0
          args: [catalog]
          ports: [{ name: http, containerPort: 8080 }]
          readinessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
---
apiVersion: v1
kind: Service
metadata:
  name: frontend
  namespace: shop-metrics
  labels: { app: frontend }
spec:
  selector: { app: frontend }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
  namespace: shop-metrics
spec:
  replicas: 1
  selector:
    matchLabels: { app: frontend }
  template:
    metadata:
      labels: { app: frontend }
    spec:
      containers:
        - name: frontend
          image: drydock.dev/shop:1.0
          args: [frontend]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: loadgenerator
  namespace: shop-metrics
spec:
  replicas: 1
  selector:
    matchLabels: { app: loadgenerator }
  template:
    metadata:
      labels: { app: loadgenerator }
    spec:
      containers:
        - name: loadgenerator
          image: drydock.dev/shop:1.0
          args: [loadgenerator]
          env:
            - { name: RATE, value: "2" }
            - { name: PURCHASES, value: "false" }
