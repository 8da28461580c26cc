apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
spec:
  selector:
    matchLabels:
      app: frontend
  template:
    metadata:
      labels:
        app: frontend
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: nginx
          image: nginx
          env:
            - name: UPSTREAM
              value: api-headless
          readinessProbe:
            tcpSocket:
              port: 80
            periodSeconds: 2
          volumeMounts:
            - name: templates
              mountPath: /etc/nginx/templates
      volumes:
        - name: templates
          configMap:
            name: frontend
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: frontend
data:
  # The image substitutes environment variables before it starts nginx.
  default.conf.template: |
    server {
      listen 80;
      location / {
        proxy_pass http://${UPSTREAM};
        proxy_connect_timeout 2s;
      }
    }
---
apiVersion: v1
kind: Service
metadata:
  name: frontend
spec:
  selector:
    app: frontend
  ports:
    - port: 80
