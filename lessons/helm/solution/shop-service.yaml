# What service.tpl renders. wrong/outside-the-release.txt applies it.
apiVersion: v1
kind: Service
metadata:
  name: shop-storefront
spec:
  selector:
    app: shop-storefront
  ports:
    - port: 80
