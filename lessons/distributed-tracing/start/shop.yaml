apiVersion: v1
kind: Namespace
metadata:
  name: shop-tracing
  labels: { istio-injection: enabled }
---
apiVersion: v1
kind: Service
metadata:
  name: inventory
  namespace: shop-tracing
spec:
  selector: { app: inventory }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: inventory
  namespace: shop-tracing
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
  name: payments
  namespace: shop-tracing
spec:
  selector: { app: payments }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payments
  namespace: shop-tracing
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
            - { name: LATENCY, value: "1500ms" }
---
apiVersion: v1
kind: Service
metadata:
  name: catalog
  namespace: shop-tracing
spec:
  selector: { app: catalog }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog
  namespace: shop-tracing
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
  name: checkout
  namespace: shop-tracing
spec:
  selector: { app: checkout }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: shop-tracing
spec:
  selector:
    matchLabels: { app: checkout }
  template:
    metadata:
      labels: { app: checkout }
    spec:
      containers:
        - name: checkout
          image: drydock.dev/shop:1.0
          args: [checkout]
          env:
            - { name: PROPAGATE_TRACE_HEADERS, value: "false" }
---
apiVersion: v1
kind: Service
metadata:
  name: frontend
  namespace: shop-tracing
spec:
  selector: { app: frontend }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
  namespace: shop-tracing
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: loadgenerator
  namespace: shop-tracing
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
            # On a slow computer, requests would otherwise queue up and hide the planned delays.
            - { name: CONCURRENCY, value: "1" }
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: inventory
  namespace: shop-tracing
spec:
  hosts: [inventory]
  http:
    - name: chaos-test
      match:
        - sourceLabels: { app: checkout }
      fault:
        delay:
          fixedDelay: 700ms
          percentage: { value: 100 }
      route:
        - destination:
            host: inventory
    - route:
        - destination:
            host: inventory
