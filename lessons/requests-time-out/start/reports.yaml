apiVersion: v1
kind: Pod
metadata:
  name: frontend
spec:
  terminationGracePeriodSeconds: 1
  nodeSelector:
    kubernetes.io/hostname: node-1
  containers:
    - name: frontend
      image: busybox
      command: [sleep, 1d]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: reports
spec:
  selector:
    matchLabels:
      app: reports
  template:
    metadata:
      labels:
        app: reports
    spec:
      terminationGracePeriodSeconds: 1
      nodeSelector:
        kubernetes.io/hostname: node-3
      containers:
        - name: reports
          image: busybox
          command: [sh, -c, "mkdir -p /www; echo ok > /www/status; seq 5000 > /www/export; exec httpd -f -h /www"]
---
apiVersion: v1
kind: Service
metadata:
  name: reports
spec:
  selector:
    app: reports
  ports:
    - port: 80
