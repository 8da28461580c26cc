apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop
spec:
  parentRefs:
    - name: public
  hostnames: [shop.example]
  rules:
    - matches:
        - path:
            type: PathPrefix
            value: /
      backendRefs:
        - name: homepage
          port: 80
    - matches:
        - path:
            type: PathPrefix
            value: /orders
      backendRefs:
        - name: orders-v1
          port: 80
          weight: 80
        - name: orders-v2
          port: 80
          weight: 20
    - matches:
        - path:
            type: PathPrefix
            value: /orders
          headers:
            - name: x-channel
              value: beta
      backendRefs:
        - name: orders-v2
          port: 80
