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
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: checkout
  namespace: shop-security
spec:
  selector:
    matchLabels:
      app: checkout
  action: ALLOW
  rules:
    - from:
        - source:
            principals:
              - cluster.local/ns/shop-security/sa/frontend
      to:
        - operation:
            methods: [POST]
            paths: [/orders]
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: inventory
  namespace: shop-security
spec:
  selector:
    matchLabels:
      app: inventory
  action: ALLOW
  rules:
    - from:
        - source:
            principals:
              - cluster.local/ns/shop-security/sa/checkout
      to:
        - operation:
            methods: [GET]
            paths: [/stock]
