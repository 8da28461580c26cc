apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: intranet
spec:
  gatewayClassName: drydock
  listeners:
    - name: http
      protocol: HTTP
      port: 80
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: wiki
spec:
  parentRefs:
    - name: intranet
  hostnames: [wiki.example]
  rules:
    - backendRefs:
        - name: wiki-v1
          port: 80
