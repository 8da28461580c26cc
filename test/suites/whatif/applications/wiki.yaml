# Weak: a surge-only rollout with a ReadWriteOnce disk. A new pod on another node waits for the disk that the old one
# holds.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: wiki-pages
spec:
  storageClassName: standard
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 32Mi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wiki
spec:
  replicas: 1
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app: wiki }
  template:
    metadata:
      labels: { app: wiki }
    spec:
      volumes:
        - name: pages
          persistentVolumeClaim: { claimName: wiki-pages }
      containers:
        - name: server
          image: busybox:1.37
          command: [sh, -c]
          args:
            - |
              trap 'exit 0' TERM
              sleep 10 & wait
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
          volumeMounts:
            - { name: pages, mountPath: /pages }
---
apiVersion: v1
kind: Service
metadata:
  name: wiki
spec:
  selector: { app: wiki }
  ports:
    - { name: http, port: 80, targetPort: http }
