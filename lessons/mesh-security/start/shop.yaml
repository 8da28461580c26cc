apiVersion: v1
kind: Namespace
metadata:
  name: shop-security
  labels: { istio-injection: enabled }
---
apiVersion: v1
kind: Service
metadata:
  name: inventory
  namespace: shop-security
spec:
  selector: { app: inventory }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: inventory
  namespace: shop-security
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: inventory
  namespace: shop-security
spec:
  selector:
    matchLabels: { app: inventory }
  template:
    metadata:
      labels: { app: inventory }
    spec:
      serviceAccountName: inventory
      containers:
        - name: inventory
          image: drydock.dev/shop:1.0
          args: [inventory]
---
apiVersion: v1
kind: Service
metadata:
  name: payments
  namespace: shop-security
spec:
  selector: { app: payments }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: payments
  namespace: shop-security
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: payments
  namespace: shop-security
spec:
  selector:
    matchLabels: { app: payments }
  template:
    metadata:
      labels: { app: payments }
    spec:
      serviceAccountName: payments
      containers:
        - name: payments
          image: drydock.dev/shop:1.0
          args: [payments]
---
apiVersion: v1
kind: Service
metadata:
  name: checkout
  namespace: shop-security
spec:
  selector: { app: checkout }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: checkout
  namespace: shop-security
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: shop-security
spec:
  selector:
    matchLabels: { app: checkout }
  template:
    metadata:
      labels: { app: checkout }
    spec:
      serviceAccountName: checkout
      containers:
        - name: checkout
          image: drydock.dev/shop:1.0
          args: [checkout]
---
apiVersion: v1
kind: Service
metadata:
  name: frontend
  namespace: shop-security
spec:
  selector: { app: frontend }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: frontend
  namespace: shop-security
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
  namespace: shop-security
spec:
  selector:
    matchLabels: { app: frontend }
  template:
    metadata:
      labels: { app: frontend }
    spec:
      serviceAccountName: frontend
      containers:
        - name: frontend
          image: drydock.dev/shop:1.0
          args: [frontend]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: billing
  namespace: shop-security
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: billing
  namespace: shop-security
spec:
  selector:
    matchLabels: { app: billing }
  template:
    metadata:
      labels: { app: billing, sidecar.istio.io/inject: "false" }
    spec:
      serviceAccountName: billing
      terminationGracePeriodSeconds: 1
      containers:
        - name: billing
          image: curlimages/curl
          command: [sleep, infinity]
          env:
            - { name: PAYMENTS_URL, value: "http://payments:8080" }
