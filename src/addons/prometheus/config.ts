// The initial files of Prometheus's ConfigMap. Jobs and labels have the names that the community Helm chart uses.
// The role `endpointslice` is avoided: in this version it misses a pod's labels if the slice arrives before the pod.

const credentials = `
    scheme: https
    authorization:
      credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token
    tls_config:
      ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt`;

/** Jobs with equal `kubernetes_sd_configs` share one watch. */
const kubelets = (path: string) => `${credentials}
    honor_timestamps: false
    kubernetes_sd_configs:
      - role: node
    relabel_configs:
      - source_labels: [__meta_kubernetes_node_name]
        target_label: node
      - source_labels: [node]
        replacement: /api/v1/nodes/$1/proxy${path}
        target_label: __metrics_path__
      - replacement: kubernetes.default.svc:443
        target_label: __address__`;

/** Applies the prometheus.io/* annotations of a pod or Service, and copies its labels. */
const annotated = (role: 'pod' | 'service') => `
      - source_labels: [__meta_kubernetes_${role}_annotation_prometheus_io_scrape]
        regex: "true"
        action: keep
      - source_labels: [__meta_kubernetes_${role}_annotation_prometheus_io_scheme]
        regex: (https?)
        target_label: __scheme__
      - source_labels: [__meta_kubernetes_${role}_annotation_prometheus_io_path]
        regex: (.+)
        target_label: __metrics_path__
      - source_labels: [__address__, __meta_kubernetes_${role}_annotation_prometheus_io_port]
        regex: ([^:]+)(?::\\d+)?;(\\d+)
        replacement: $1:$2
        target_label: __address__
      - regex: __meta_kubernetes_${role}_annotation_prometheus_io_param_(.+)
        replacement: __param_$1
        action: labelmap${labelsOf(role)}`;

const labelsOf = (role: 'pod' | 'service') => `
      - source_labels: [__meta_kubernetes_pod_phase]
        regex: Pending|Succeeded|Failed
        action: drop
      - regex: __meta_kubernetes_${role}_label_(.+)
        action: labelmap
      - source_labels: [__meta_kubernetes_namespace]
        target_label: namespace
      - source_labels: [__meta_kubernetes_${role}_name]
        target_label: ${role}
      - source_labels: [__meta_kubernetes_pod_node_name]
        target_label: node`;

const config = `global:
  scrape_interval: 15s
  evaluation_interval: 15s

# Every key of this ConfigMap is a file in /etc/prometheus.
rule_files:
  - "*rules.yml"
  - "*rules.yaml"

scrape_configs:
  - job_name: prometheus
    enable_compression: false
    static_configs:
      - targets: ["localhost:9090"]

  - job_name: kubernetes-apiservers${credentials}
    kubernetes_sd_configs:
      - role: endpoints
    relabel_configs:
      - source_labels: [__meta_kubernetes_namespace, __meta_kubernetes_service_name]
        regex: default;kubernetes
        action: keep

  # Each kubelet's own metrics, through the API server.
  - job_name: kubernetes-nodes${kubelets('/metrics')}

  # Container CPU and memory, from each kubelet.
  - job_name: kubernetes-nodes-cadvisor${kubelets('/metrics/cadvisor')}

  # The endpoints of Services with the annotation prometheus.io/scrape: "true", such as kube-state-metrics.
  - job_name: kubernetes-service-endpoints
    honor_labels: true
    kubernetes_sd_configs:
      - role: endpoints
    relabel_configs:${annotated('service')}
      # Leave out what the next job scrapes.
      - source_labels:
          - __meta_kubernetes_pod_annotation_prometheus_io_scrape
          - __meta_kubernetes_pod_annotation_prometheus_io_port
          - __address__
        regex: true;(?:(\\d+);([^:]+):\\d+|;([^:]+):(\\d+))
        replacement: $2$3:$1$4
        target_label: __tmp_pod_address
      - source_labels: [__address__]
        target_label: __tmp_pod_address
        action: dropequal

  # Pods with that annotation. Istio adds it for its sidecar, unless the pod has it already.
  - job_name: kubernetes-pods
    honor_labels: true
    kubernetes_sd_configs:
      - role: pod
    relabel_configs:${annotated('pod')}
      - source_labels: [__address__]
        regex: .+:15090
        action: drop

  # The sidecars of pods whose annotations are for the application.
  - job_name: envoy-stats
    metrics_path: /stats/prometheus
    kubernetes_sd_configs:
      - role: pod
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_container_port_name]
        regex: .*-envoy-prom
        action: keep
      - source_labels:
          - __meta_kubernetes_pod_annotation_prometheus_io_scrape
          - __meta_kubernetes_pod_annotation_prometheus_io_port
        regex: true;15020
        action: drop${labelsOf('pod')}
`;

const rules = `groups:
  - name: cluster
    rules:
      - alert: TargetDown
        expr: up == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of job {{ $labels.job }} cannot be scraped"
      - alert: KubePodCrashLooping
        expr: max_over_time(kube_pod_container_status_waiting_reason{reason="CrashLoopBackOff"}[2m]) >= 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Pod {{ $labels.namespace }}/{{ $labels.pod }} keeps crashing"
`;

export const configFiles = { 'prometheus.yml': config, 'rules.yml': rules };
