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
        autoscaling.knative.dev/min-scale: "1"
        autoscaling.knative.dev/max-scale: "4"
    spec:
      containerConcurrency: 10
      containers:
        - image: ghcr.io/knative/autoscale-go:latest
