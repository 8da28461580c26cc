apiVersion: v1
kind: Namespace
metadata:
  name: shop-routing
---
apiVersion: v1
kind: Service
metadata:
  name: inventory
  namespace: shop-routing
spec:
  selector: { app: inventory }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: inventory
  namespace: shop-routing
spec:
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
  namespace: shop-routing
spec:
  selector: { app: catalog }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog-v1
  namespace: shop-routing
spec:
  selector:
    matchLabels: { app: catalog, version: v1 }
  template:
    metadata:
      labels: { app: catalog, version: v1 }
    spec:
      containers:
        - name: catalog
          image: drydock.dev/shop:1.0
          args: [catalog]
          env:
            - { name: VERSION, value: "v1" }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog-v2
  namespace: shop-routing
spec:
  selector:
    matchLabels: { app: catalog, version: v2 }
  template:
    metadata:
      labels: { app: catalog, version: v2 }
    spec:
      containers:
        - name: catalog
          image: drydock.dev/shop:1.0
          args: [catalog]
          env:
            - { name: VERSION, value: "v2" }
---
apiVersion: v1
kind: Service
metadata:
  name: frontend
  namespace: shop-routing
spec:
  selector: { app: frontend }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
  namespace: shop-routing
spec:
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
          env:
            - { name: KEEP_ALIVE, value: "true" }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: loadgenerator
  namespace: shop-routing
spec:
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
            - { name: PURCHASES, value: "false" }
            # Overlapping requests would make frontend open a second connection.
            - { name: CONCURRENCY, value: "1" }
