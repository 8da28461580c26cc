apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: renderer
spec:
  template:
    metadata:
      annotations:
        autoscaling.knative.dev/target: "10"
        autoscaling.knative.dev/window: 30s
    spec:
      containers:
        - image: ghcr.io/knative/autoscale-go:latest
