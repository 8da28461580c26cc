// Valid manifests, for tests that break them.

export const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  labels:
    app: shop
spec:
  replicas: 2
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      containers:
        - name: server
          image: nginx:1.27
          ports:
            - containerPort: 80
          env:
            - name: MODE
              value: "on"
          resources:
            requests:
              cpu: 100m
              memory: 64Mi
`;

export const pod = `apiVersion: v1
kind: Pod
metadata:
  name: box
  labels:
    app: box
spec:
  restartPolicy: Never
  containers:
  - name: main
    image: busybox
    command: ["sleep", "60"]
    args: []
    volumeMounts:
    - name: data
      mountPath: /data
      readOnly: true
  volumes:
  - name: data
    emptyDir: {}
`;

export const service = `apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  type: NodePort
  selector:
    app: shop
  ports:
    - name: http
      port: 80
      targetPort: 8080
      protocol: TCP
`;

export const ingress = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: door
spec:
  rules:
    - host: shop.example
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: shop
                port:
                  number: 80
`;

export const cronJob = `apiVersion: batch/v1
kind: CronJob
metadata:
  name: nightly
spec:
  schedule: "0 3 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers:
            - name: report
              image: busybox
              command: ["date"]
`;

export const configMap = `apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  colour: blue
  notes: |
    first
    second
`;

export const sound = { deployment, pod, service, ingress, cronJob, configMap };
