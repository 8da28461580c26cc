apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: allow-nothing
  namespace: shop-security
spec: {}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: frontend
  namespace: shop-security
spec:
  selector:
    matchLabels:
      app: frontend
  action: ALLOW
  rules:
    # An empty rule matches every request.
    - {}
