// The chart that `helm create` writes. File names, helper names and value keys are those that tutorials refer to.

const values = `# Default values. Override them with --set KEY=VALUE or -f FILE.

# Ignored while autoscaling is enabled.
replicaCount: 1

image:
  repository: nginx
  pullPolicy: IfNotPresent
  # If empty, appVersion from Chart.yaml is used.
  tag: ""
imagePullSecrets: []

# Objects are named RELEASE-CHART. These replace the chart's part, or the whole name.
nameOverride: ""
fullnameOverride: ""

service:
  type: ClusterIP
  # Also declared as the container's port, so the application must listen on it.
  port: 80

serviceAccount:
  create: true
  automount: true
  annotations: {}
  name: ""

# Copied into the container.
resources: {}
securityContext: {}
volumeMounts: []
livenessProbe:
  httpGet:
    path: /
    port: http
readinessProbe:
  httpGet:
    path: /
    port: http

# Copied into the pod template.
podAnnotations: {}
podLabels: {}
podSecurityContext: {}
volumes: []
nodeSelector: {}
tolerations: []
affinity: {}

# Utilization is relative to resources.requests, so set those too.
autoscaling:
  enabled: false
  minReplicas: 1
  maxReplicas: 10
  targetCPUUtilizationPercentage: 80
  # targetMemoryUtilizationPercentage: 80

# Needs an ingress controller.
ingress:
  enabled: false
  className: ""
  annotations: {}
  hosts:
    - host: chart.example
      paths:
        - path: /
          pathType: Prefix
  tls: []

# Needs Gateway API and a Gateway.
httpRoute:
  enabled: false
  annotations: {}
  parentRefs:
    - name: gateway
  hostnames:
    - chart.example
  rules:
    - matches:
        - path:
            type: PathPrefix
            value: /
`;

const helpers = (
  name: string,
) => `{{/* Named templates, used with "include". A file whose name starts with _ produces no manifest. */}}

{{- define "${name}.name" -}}
{{ .Values.nameOverride | default .Chart.Name | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* The name of the objects. A DNS label has at most 63 characters. */}}
{{- define "${name}.fullname" -}}
{{- $chart := include "${name}.name" . -}}
{{- $generated := contains $chart .Release.Name | ternary .Release.Name (print .Release.Name "-" $chart) -}}
{{ .Values.fullnameOverride | default $generated | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "${name}.chart" -}}
{{ print .Chart.Name "-" .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* A Deployment's selector is immutable, so these must not contain a version. */}}
{{- define "${name}.selectorLabels" -}}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/name: {{ include "${name}.name" . | quote }}
{{- end }}

{{- define "${name}.labels" -}}
{{ include "${name}.selectorLabels" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
helm.sh/chart: {{ include "${name}.chart" . }}
{{- end }}

{{- define "${name}.serviceAccountName" -}}
{{- $account := .Values.serviceAccount -}}
{{ $account.name | default ($account.create | ternary (include "${name}.fullname" .) "default") }}
{{- end }}
`;

/** Template text that copies a value into a field, unless it is empty. */
const optional = (indent: number, field: string, key = field) =>
  [`{{- with .Values.${key} }}`, `${field}:`, `  {{- toYaml . | nindent ${indent + 2} }}`, '{{- end }}'].join(
    `\n${' '.repeat(indent)}`,
  );

export function scaffold(name: string): Record<string, string> {
  const fullname = `{{ include "${name}.fullname" $ }}`;
  const account = `{{ include "${name}.serviceAccountName" . }}`;
  const header = (
    apiVersion: string,
    kind: string,
    objectName = `{{ include "${name}.fullname" . }}`,
  ) => `apiVersion: ${apiVersion}
kind: ${kind}
metadata:
  name: ${objectName}
  labels:
    {{- include "${name}.labels" . | nindent 4 }}`;
  const metric = (resource: string) => `{{- with .Values.autoscaling.target${resource}UtilizationPercentage }}
    - type: Resource
      resource:
        name: ${resource.toLowerCase()}
        target:
          type: Utilization
          averageUtilization: {{ . }}
    {{- end }}`;

  return {
    '.helmignore': '# Files to leave out of the chart, one pattern per line.\n.git/\n*.bak\n*.swp\n',
    'Chart.yaml': `apiVersion: v2
name: ${name}
description: A web server
# A "library" chart only provides named templates to other charts.
type: application
# The version of this chart. Increase it with every change.
version: 0.1.0
# The version of the application, and the default image tag.
appVersion: "1.27"
`,
    'templates/_helpers.tpl': helpers(name),
    'templates/deployment.yaml': `${header('apps/v1', 'Deployment')}
spec:
  {{- if not .Values.autoscaling.enabled }}
  replicas: {{ .Values.replicaCount }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "${name}.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "${name}.labels" . | nindent 8 }}
        {{- range $key, $value := .Values.podLabels }}
        {{ $key }}: {{ quote $value }}
        {{- end }}
      ${optional(6, 'annotations', 'podAnnotations')}
    spec:
      containers:
        - name: {{ .Chart.Name }}
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          ports:
            - name: http
              containerPort: {{ .Values.service.port }}
          ${optional(10, 'resources')}
          ${optional(10, 'securityContext')}
          ${optional(10, 'volumeMounts')}
          ${optional(10, 'livenessProbe')}
          ${optional(10, 'readinessProbe')}
      serviceAccountName: ${account}
      ${optional(6, 'securityContext', 'podSecurityContext')}
      ${optional(6, 'imagePullSecrets')}
      ${optional(6, 'volumes')}
      ${optional(6, 'nodeSelector')}
      ${optional(6, 'tolerations')}
      ${optional(6, 'affinity')}
`,
    'templates/service.yaml': `${header('v1', 'Service')}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "${name}.selectorLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
`,
    'templates/serviceaccount.yaml': `{{- if .Values.serviceAccount.create }}
${header('v1', 'ServiceAccount', account)}
  ${optional(2, 'annotations', 'serviceAccount.annotations')}
automountServiceAccountToken: {{ .Values.serviceAccount.automount }}
{{- end }}
`,
    'templates/hpa.yaml': `{{- if .Values.autoscaling.enabled }}
${header('autoscaling/v2', 'HorizontalPodAutoscaler')}
spec:
  minReplicas: {{ .Values.autoscaling.minReplicas }}
  maxReplicas: {{ .Values.autoscaling.maxReplicas }}
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: ${fullname}
  metrics:
    ${metric('CPU')}
    ${metric('Memory')}
{{- end }}
`,
    'templates/ingress.yaml': `{{- if .Values.ingress.enabled }}
${header('networking.k8s.io/v1', 'Ingress')}
  ${optional(2, 'annotations', 'ingress.annotations')}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  ${optional(2, 'tls', 'ingress.tls')}
  rules:
    {{- range $rule := .Values.ingress.hosts }}
    - host: {{ quote $rule.host }}
      http:
        paths:
          {{- range $rule.paths | default (list dict) }}
          - path: {{ .path | default "/" }}
            pathType: {{ .pathType | default "Prefix" }}
            backend:
              service:
                name: ${fullname}
                port:
                  name: http
          {{- end }}
    {{- end }}
{{- end }}
`,
    'templates/httproute.yaml': `{{- if .Values.httpRoute.enabled }}
${header('gateway.networking.k8s.io/v1', 'HTTPRoute')}
  ${optional(2, 'annotations', 'httpRoute.annotations')}
spec:
  ${optional(2, 'parentRefs', 'httpRoute.parentRefs')}
  ${optional(2, 'hostnames', 'httpRoute.hostnames')}
  rules:
    {{- range .Values.httpRoute.rules }}
    - backendRefs:
        - name: ${fullname}
          port: {{ $.Values.service.port }}
      {{- toYaml . | nindent 6 }}
    {{- end }}
{{- end }}
`,
    'templates/tests/test-connection.yaml': `apiVersion: v1
kind: Pod
metadata:
  name: ${fullname}-test-connection
  annotations:
    # Created by "helm test", which passes if the container exits with code 0.
    helm.sh/hook: test
spec:
  restartPolicy: Never
  containers:
    - name: request
      image: busybox
      command: [wget, -qO-, 'http://${fullname}:{{ .Values.service.port }}/']
`,
    'templates/NOTES.txt': `To reach the application at http://localhost:8080, run:

  kubectl port-forward -n {{ .Release.Namespace }} service/${fullname} 8080:{{ .Values.service.port }}
`,
    // Last, so that the editor shows it.
    'values.yaml': values,
  };
}
