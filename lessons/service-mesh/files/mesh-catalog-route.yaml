apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: catalog
  namespace: shop-routing
spec:
  hosts: [catalog]
  http:
    - route:
        - destination:
            host: catalog
            subset: v1
