// Our own chart for a gateway, with the names, labels, ports and main values of upstream's. istiod injects its proxy.

const values = `labels: {}
service:
  type: LoadBalancer
  ports:
  - {name: status-port, port: 15021, targetPort: 15021}
  - {name: http2, port: 80, targetPort: 80}
  - {name: https, port: 443, targetPort: 443}
`;

const template = `{{ $name := .Values.name | default .Release.Name }}
{{ $labels := merge (dict) .Values.labels (dict "app" $name "istio" (trimPrefix "istio-" $name)) }}
{{ $selector := pick $labels "app" "istio" | toJson }}
{{ $metadata := dict "name" $name "namespace" .Release.Namespace "labels" $labels | toJson }}
apiVersion: v1
kind: ServiceAccount
metadata: {{ $metadata }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{ $metadata }}
spec:
  replicas: {{ toJson .Values.replicaCount }}
  selector: {matchLabels: {{ $selector }} }
  template:
    metadata:
      labels: {{ merge (dict "sidecar.istio.io/inject" "true") $labels | toJson }}
      annotations: {inject.istio.io/templates: gateway}
    spec:
      serviceAccountName: {{ quote $name }}
      containers: [{name: istio-proxy, image: auto}]
{{ if ne .Values.service.type "None" }}
---
apiVersion: v1
kind: Service
metadata: {{ $metadata }}
spec:
  type: {{ quote .Values.service.type }}
  selector: {{ $selector }}
  ports: {{ toJson .Values.service.ports }}
{{ end }}
`;

export const gatewayChart = { 'values.yaml': values, 'templates/gateway.yaml': template };
