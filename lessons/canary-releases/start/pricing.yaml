apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: pricing
spec:
  template:
    spec:
      containers:
        - image: ghcr.io/knative/helloworld-go
          env:
            - name: TARGET
              value: v1
