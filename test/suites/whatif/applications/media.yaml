# Sound: two replicas share a ReadWriteMany volume, and a terminating pod serves for longer than its replacement takes
# to start.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: media-uploads
spec:
  storageClassName: shared
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 32Mi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: media
spec:
  replicas: 2
  minReadySeconds: 5
  selector:
    matchLabels: { app: media }
  template:
    metadata:
      labels: { app: media }
    spec:
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app: media }
          matchLabelKeys: [pod-template-hash]
      volumes:
        - name: uploads
          persistentVolumeClaim: { claimName: media-uploads }
      initContainers:
        - name: prepare
          image: busybox:1.37
          command: [mkdir, -p, /uploads/thumbnails]
          volumeMounts:
            - { name: uploads, mountPath: /uploads }
      containers:
        - name: server
          image: busybox:1.37
          command: [sh, -c]
          args:
            - |
              trap 'exit 0' TERM
              sleep 1 & wait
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
            - { name: uploads, mountPath: /uploads }
          lifecycle:
            preStop:
              sleep: { seconds: 20 }
---
apiVersion: v1
kind: Service
metadata:
  name: media
spec:
  selector: { app: media }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: media
spec:
  minAvailable: 1
  selector:
    matchLabels: { app: media }
