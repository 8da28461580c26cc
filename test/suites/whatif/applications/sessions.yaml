# Sound: a StatefulSet in two zones, with a disk for each pod and a budget. Like any StatefulSet, it does not replace a
# lost node's pod until someone deletes the Node.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sessions
spec:
  replicas: 3
  serviceName: sessions
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: sessions }
  template:
    metadata:
      labels: { app: sessions }
    spec:
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app: sessions }
      containers:
        - name: server
          image: busybox:1.37
          command: [sh, -c]
          args:
            - |
              trap 'exit 0' TERM
              sleep 6 & wait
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
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 32Mi }
---
apiVersion: v1
kind: Service
metadata:
  name: sessions
spec:
  selector: { app: sessions }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: sessions
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: sessions }
