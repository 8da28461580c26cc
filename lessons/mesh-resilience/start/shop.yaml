apiVersion: v1
kind: Namespace
metadata:
  name: shop-resilience
  labels: { istio-injection: enabled }
---
apiVersion: v1
kind: Service
metadata:
  name: inventory
  namespace: shop-resilience
spec:
  selector: { app: inventory }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: inventory-v1
  namespace: shop-resilience
spec:
  selector:
    matchLabels: { app: inventory, version: v1 }
  template:
    metadata:
      labels: { app: inventory, version: v1 }
    spec:
      containers:
        - name: inventory
          image: drydock.dev/shop:1.0
          args: [inventory]
          env:
            - { name: VERSION, value: "v1" }
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: inventory-v2
  namespace: shop-resilience
spec:
  selector:
    matchLabels: { app: inventory, version: v2 }
  template:
    metadata:
      labels: { app: inventory, version: v2 }
    spec:
      containers:
        - name: inventory
          image: drydock.dev/shop:1.0
          args: [inventory]
          env:
            - { name: VERSION, value: "v2" }
            - { name: ERROR_RATE, value: "1" }
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
---
apiVersion: v1
kind: Service
metadata:
  name: catalog
  namespace: shop-resilience
spec:
  selector: { app: catalog }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog
  namespace: shop-resilience
spec:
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
---
apiVersion: v1
kind: Service
metadata:
  name: payments
  namespace: shop-resilience
spec:
  selector: { app: payments }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payments
  namespace: shop-resilience
spec:
  selector:
    matchLabels: { app: payments }
  template:
    metadata:
      labels: { app: payments }
    spec:
      containers:
        - name: payments
          image: drydock.dev/shop:1.0
          args: [payments]
          env:
            - { name: LATENCY, value: "4s" }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: fortio
  namespace: shop-resilience
spec:
  selector:
    matchLabels: { app: fortio }
  template:
    metadata:
      labels: { app: fortio }
    spec:
      containers:
        - name: fortio
          image: fortio/fortio
