apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: db-data
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 100Mi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  # Stop the old pod before starting the new one.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: db
  template:
    metadata:
      labels:
        app: db
    spec:
      terminationGracePeriodSeconds: 1
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: db-data
      containers:
        - name: db
          image: busybox
          # Each file in /data is a key, whose value is served over HTTP.
          command: [httpd, -f, -p, "8080", -h, /data]
          volumeMounts:
            - name: data
              mountPath: /data
