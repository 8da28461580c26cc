apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: catalog
  namespace: shop-routing
spec:
  hosts: [catalog]
  http:
    - match:
        - headers:
            end-user:
              exact: tester
      route:
        - destination:
            host: catalog
            subset: v2
    - route:
        - destination:
            host: catalog
            subset: v1
          weight: 80
        - destination:
            host: catalog
            subset: v2
          weight: 20
