apiVersion: v1
kind: Pod
metadata:
  name: capture
  namespace: shop-security
spec:
  hostNetwork: true
  terminationGracePeriodSeconds: 1
  containers:
    - name: tcpdump
      image: nicolaka/netshoot
      # cni0 is the bridge that connects the node's pods. -A prints packets as text.
      command: [tcpdump, -i, cni0, -nlA, tcp port 8080]
      securityContext:
        capabilities:
          add: [NET_ADMIN, NET_RAW]
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              app: payments
