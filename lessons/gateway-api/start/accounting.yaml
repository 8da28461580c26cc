apiVersion: v1
kind: Namespace
metadata:
  name: accounting
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: invoices
  namespace: accounting
spec:
  selector:
    matchLabels:
      app: invoices
  template:
    metadata:
      labels:
        app: invoices
    spec:
      containers:
        - name: app
          image: registry.k8s.io/gateway-api/echo-basic
          env:
            - name: SERVICE_NAME
              value: invoices
---
apiVersion: v1
kind: Service
metadata:
  name: invoices
  namespace: accounting
spec:
  selector:
    app: invoices
  ports:
    - port: 80
      targetPort: 3000
