# Sound: a DaemonSet that tolerates every taint, and starts a new pod before it stops the old one.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: node-metrics
spec:
  updateStrategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app: node-metrics }
  template:
    metadata:
      labels: { app: node-metrics }
    spec:
      tolerations:
        - operator: Exists
      containers:
        - name: server
          image: busybox:1.37
          command: [sh, -c]
          args:
            - |
              trap 'exit 0' TERM
              sleep 2 & wait
              hostname > /tmp/index.html
              httpd -f -p 8080 -h /tmp & wait
          ports:
            - { name: http, containerPort: 8080 }
          resources:
            requests: { cpu: 10m, memory: 16Mi }
          readinessProbe:
            httpGet: { path: /, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
---
apiVersion: v1
kind: Service
metadata:
  name: node-metrics
spec:
  selector: { app: node-metrics }
  ports:
    - { name: http, port: 80, targetPort: http }
