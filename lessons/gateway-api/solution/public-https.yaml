apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: public
spec:
  gatewayClassName: drydock
  listeners:
    - name: http
      protocol: HTTP
      port: 80
      allowedRoutes:
        namespaces:
          from: Selector
          selector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: In
                values: [default, accounting]
    - name: https
      protocol: HTTPS
      port: 443
      hostname: shop.example
      tls:
        mode: Terminate
        certificateRefs:
          - name: shop-tls
