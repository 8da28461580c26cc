# Weak: a node of one CPU holds only one replica. There is room to lose a node, but not the zone that has two.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: transcoder
spec:
  replicas: 2
  selector:
    matchLabels: { app: transcoder }
  template:
    metadata:
      labels: { app: transcoder }
    spec:
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app: transcoder }
      containers:
        - name: server
          image: busybox:1.37
          command: [sh, -c]
          args:
            - |
              trap 'exit 0' TERM
              sleep 12 & wait
              hostname > /tmp/index.html
              httpd -f -p 8080 -h /tmp & wait
          ports:
            - { name: http, containerPort: 8080 }
          resources:
            requests: { cpu: 550m, memory: 16Mi }
          readinessProbe:
            httpGet: { path: /, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
---
apiVersion: v1
kind: Service
metadata:
  name: transcoder
spec:
  selector: { app: transcoder }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: transcoder
spec:
  minAvailable: 1
  selector:
    matchLabels: { app: transcoder }
