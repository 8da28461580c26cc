// The names and types of the components' flags. Those of Kubernetes are from --help of v1.34.

type FlagType = 'bool' | 'int' | 'duration' | 'string';

/** Names, separated by white space. */
type FlagGroup = Partial<Record<FlagType, string>>;

const common: FlagGroup = {
  bool: `contention-profiling disable-http2-serving help log-json-split-stream log-text-split-stream
    permit-address-sharing permit-port-sharing profiling version`,
  int: `http2-max-streams-per-connection secure-port v`,
  duration: `authentication-token-webhook-cache-ttl authorization-webhook-cache-authorized-ttl
    authorization-webhook-cache-unauthorized-ttl log-flush-frequency`,
  string: `allow-metric-labels allow-metric-labels-manifest bind-address cert-dir client-ca-file disabled-metrics
    emulated-version feature-gates log-json-info-buffer-size log-text-info-buffer-size logging-format
    requestheader-allowed-names requestheader-client-ca-file requestheader-extra-headers-prefix
    requestheader-group-headers requestheader-uid-headers requestheader-username-headers show-hidden-metrics-for-version
    tls-cert-file tls-cipher-suites tls-min-version tls-private-key-file tls-sni-cert-key vmodule`,
};

const apiClient: FlagGroup = {
  bool: `authentication-skip-lookup authentication-tolerate-lookup-failure leader-elect`,
  int: `kube-api-burst`,
  duration: `leader-elect-lease-duration leader-elect-renew-deadline leader-elect-retry-period`,
  string: `authentication-kubeconfig authorization-always-allow-paths authorization-kubeconfig kube-api-content-type
    kube-api-qps kubeconfig leader-elect-resource-lock leader-elect-resource-name leader-elect-resource-namespace
    master`,
};

const apiServer: FlagGroup = {
  bool: `aggregator-reject-forwarding-redirect allow-privileged anonymous-auth audit-log-batch-throttle-enable
    audit-log-compress audit-log-truncate-enabled audit-webhook-batch-throttle-enable audit-webhook-truncate-enabled
    emulation-forward-compatible enable-aggregator-routing enable-bootstrap-token-auth enable-garbage-collector
    enable-logs-handler enable-priority-and-fairness encryption-provider-config-automatic-reload
    runtime-config-emulation-forward-compatible service-account-extend-token-expiration service-account-lookup
    shutdown-send-retry-after watch-cache`,
  int: `audit-log-batch-buffer-size audit-log-batch-max-size audit-log-batch-throttle-burst audit-log-maxage
    audit-log-maxbackup audit-log-maxsize audit-log-truncate-max-batch-size audit-log-truncate-max-event-size
    audit-webhook-batch-buffer-size audit-webhook-batch-max-size audit-webhook-batch-throttle-burst
    audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size default-not-ready-toleration-seconds
    default-unreachable-toleration-seconds delete-collection-workers kubernetes-service-node-port
    lease-reuse-duration-seconds max-connection-bytes-per-sec max-mutating-requests-inflight max-requests-inflight
    min-request-timeout`,
  duration: `audit-log-batch-max-wait audit-webhook-batch-max-wait audit-webhook-initial-backoff
    coordinated-leadership-lease-duration coordinated-leadership-renew-deadline coordinated-leadership-retry-period
    etcd-compaction-interval etcd-count-metric-poll-period etcd-db-metric-poll-interval etcd-healthcheck-timeout
    etcd-readycheck-timeout event-ttl kubelet-timeout livez-grace-period request-timeout
    service-account-max-token-expiration shutdown-delay-duration shutdown-watch-termination-grace-period
    storage-initialization-timeout`,
  string: `admission-control admission-control-config-file advertise-address api-audiences audit-log-batch-throttle-qps
    audit-log-format audit-log-mode audit-log-path audit-log-version audit-policy-file audit-webhook-batch-throttle-qps
    audit-webhook-config-file audit-webhook-mode audit-webhook-version authentication-config
    authentication-token-webhook-config-file authentication-token-webhook-version authorization-config
    authorization-mode authorization-policy-file authorization-webhook-config-file authorization-webhook-version
    cors-allowed-origins debug-socket-path disable-admission-plugins egress-selector-config-file
    enable-admission-plugins encryption-provider-config endpoint-reconciler-type etcd-cafile etcd-certfile etcd-keyfile
    etcd-prefix etcd-servers etcd-servers-overrides external-hostname goaway-chance kubelet-certificate-authority
    kubelet-client-certificate kubelet-client-key kubelet-preferred-address-types oidc-ca-file oidc-client-id
    oidc-groups-claim oidc-groups-prefix oidc-issuer-url oidc-required-claim oidc-signing-algs oidc-username-claim
    oidc-username-prefix peer-advertise-ip peer-advertise-port peer-ca-file proxy-client-cert-file proxy-client-key-file
    runtime-config service-account-issuer service-account-jwks-uri service-account-key-file
    service-account-signing-endpoint service-account-signing-key-file service-cluster-ip-range service-node-port-range
    storage-backend storage-media-type strict-transport-security-directives token-auth-file tracing-config-file
    watch-cache-sizes`,
};

const controllerManager: FlagGroup = {
  bool: `allocate-node-cidrs configure-cloud-routes disable-attach-detach-reconcile-sync disable-force-detach-on-timeout
    enable-dynamic-provisioning enable-garbage-collector enable-hostpath-provisioner enable-leader-migration
    use-service-account-credentials`,
  int: `concurrent-cron-job-syncs concurrent-daemonset-syncs concurrent-deployment-syncs concurrent-endpoint-syncs
    concurrent-ephemeralvolume-syncs concurrent-gc-syncs concurrent-horizontal-pod-autoscaler-syncs concurrent-job-syncs
    concurrent-namespace-syncs concurrent-rc-syncs concurrent-replicaset-syncs concurrent-resource-quota-syncs
    concurrent-service-endpoint-syncs concurrent-service-syncs concurrent-serviceaccount-token-syncs
    concurrent-statefulset-syncs concurrent-ttl-after-finished-syncs concurrent-validating-admission-policy-status-syncs
    large-cluster-size-threshold max-endpoints-per-slice mirroring-concurrent-service-endpoint-syncs
    mirroring-max-endpoints-per-subset node-cidr-mask-size node-cidr-mask-size-ipv4 node-cidr-mask-size-ipv6
    pv-recycler-increment-timeout-nfs pv-recycler-minimum-timeout-hostpath pv-recycler-minimum-timeout-nfs
    pv-recycler-timeout-increment-hostpath terminated-pod-gc-threshold`,
  duration: `attach-detach-reconcile-sync-period cluster-signing-duration controller-start-interval
    endpoint-updates-batch-period endpointslice-updates-batch-period horizontal-pod-autoscaler-cpu-initialization-period
    horizontal-pod-autoscaler-downscale-stabilization horizontal-pod-autoscaler-initial-readiness-delay
    horizontal-pod-autoscaler-sync-period legacy-service-account-token-clean-up-period min-resync-period
    mirroring-endpointslice-updates-batch-period namespace-sync-period node-monitor-grace-period node-monitor-period
    node-startup-grace-period pvclaimbinder-sync-period resource-quota-sync-period route-reconciliation-period`,
  string: `cidr-allocator-type cloud-config cloud-provider cluster-cidr cluster-name cluster-signing-cert-file
    cluster-signing-key-file cluster-signing-kube-apiserver-client-cert-file
    cluster-signing-kube-apiserver-client-key-file cluster-signing-kubelet-client-cert-file
    cluster-signing-kubelet-client-key-file cluster-signing-kubelet-serving-cert-file
    cluster-signing-kubelet-serving-key-file cluster-signing-legacy-unknown-cert-file
    cluster-signing-legacy-unknown-key-file controllers external-cloud-volume-plugin flex-volume-plugin-dir
    horizontal-pod-autoscaler-tolerance leader-migration-config node-eviction-rate
    pv-recycler-pod-template-filepath-hostpath pv-recycler-pod-template-filepath-nfs root-ca-file
    secondary-node-eviction-rate service-account-private-key-file service-cluster-ip-range unhealthy-zone-threshold`,
};

const scheduler: FlagGroup = {
  duration: `pod-max-in-unschedulable-pods-duration`,
  string: `config write-config-to`,
};

const etcd: FlagGroup = {
  bool: `auto-tls client-cert-auth enable-grpc-gateway enable-log-rotation enable-pprof
    experimental-initial-corrupt-check force-new-cluster initial-election-tick-advance peer-auto-tls
    peer-client-cert-auth pre-vote socket-reuse-address socket-reuse-port strict-reconfig-check unsafe-no-fsync`,
  int: `auth-token-ttl backend-batch-limit bcrypt-cost compaction-batch-limit election-timeout heartbeat-interval
    max-concurrent-streams max-learners max-request-bytes max-snapshots max-txn-ops max-wals quota-backend-bytes
    snapshot-catchup-entries snapshot-count`,
  duration: `backend-batch-interval corrupt-check-time experimental-corrupt-check-time
    experimental-watch-progress-notify-interval grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout
    warning-apply-duration watch-progress-notify-interval`,
  string: `advertise-client-urls auth-token auto-compaction-mode auto-compaction-retention cert-file cipher-suites
    client-cert-allowed-hostname client-crl-file config-file cors data-dir discovery discovery-fallback discovery-proxy
    discovery-srv discovery-srv-name feature-gates host-whitelist initial-advertise-peer-urls initial-cluster
    initial-cluster-state initial-cluster-token key-file listen-client-http-urls listen-client-urls listen-metrics-urls
    listen-peer-urls log-format log-level log-outputs logger metrics name peer-cert-allowed-cn
    peer-cert-allowed-hostname peer-cert-file peer-crl-file peer-key-file peer-trusted-ca-file tls-max-version
    tls-min-version trusted-ca-file wal-dir`,
};

function typesByName(...groups: FlagGroup[]): ReadonlyMap<string, FlagType> {
  const types = new Map<string, FlagType>();
  for (const group of groups) {
    for (const [type, names] of Object.entries(group)) {
      for (const name of names.split(/\s+/)) types.set(name, type as FlagType);
    }
  }
  return types;
}

export const knownFlags = {
  etcd: typesByName(etcd),
  'kube-apiserver': typesByName(common, apiServer),
  'kube-controller-manager': typesByName(common, apiClient, controllerManager),
  'kube-scheduler': typesByName(common, apiClient, scheduler),
};
