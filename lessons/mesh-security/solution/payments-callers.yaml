apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: payments
  namespace: shop-security
spec:
  selector:
    matchLabels:
      app: payments
  action: ALLOW
  rules:
    - from:
        - source:
            principals:
              - cluster.local/ns/shop-security/sa/checkout
              - cluster.local/ns/shop-security/sa/billing
      to:
        - operation:
            methods: [POST]
            paths: [/charges]
