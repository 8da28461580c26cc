// Parses the kubelet's command line. Upstream: cmd/kubelet/app/options.

import { flagList } from '../../../base/command/flags.ts';
import { scan } from '../../../base/command/scan.ts';

const taintSyntax = /^(?<key>[^=:]+)(?:=(?<value>[^:]*))?:(?<effect>\w+)$/;

const booleanFlags = `anonymous-auth authentication-token-webhook cgroups-per-qos contention-profiling cpu-cfs-quota
  enable-controller-attach-detach enable-debugging-handlers enable-server exit-on-lock-contention fail-cgroupv1
  fail-swap-on kernel-memcg-notification local-storage-capacity-isolation make-iptables-util-chains
  protect-kernel-defaults register-node rotate-certificates rotate-server-certificates runonce seccomp-default
  serialize-image-pulls`;

const valueFlags = `address allowed-unsafe-sysctls authentication-token-webhook-cache-ttl authorization-mode
  authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl bootstrap-kubeconfig cert-dir
  cgroup-driver cgroup-root client-ca-file cloud-provider cluster-dns cluster-domain config config-dir
  container-log-max-files container-log-max-size container-runtime-endpoint cpu-cfs-quota-period cpu-manager-policy
  cpu-manager-policy-options cpu-manager-reconcile-period enforce-node-allocatable event-burst event-qps eviction-hard
  eviction-max-pod-grace-period eviction-minimum-reclaim eviction-pressure-transition-period eviction-soft
  eviction-soft-grace-period feature-gates file-check-frequency hairpin-mode healthz-bind-address healthz-port
  hostname-override http-check-frequency image-credential-provider-bin-dir image-credential-provider-config
  image-gc-high-threshold image-gc-low-threshold image-service-endpoint kube-api-burst kube-api-content-type
  kube-api-qps kube-reserved kube-reserved-cgroup kubeconfig kubelet-cgroups lock-file log-flush-frequency
  logging-format manifest-url manifest-url-header max-open-files max-pods memory-manager-policy
  minimum-image-ttl-duration node-ip node-labels node-status-max-images node-status-update-frequency oom-score-adj
  pod-cidr pod-infra-container-image pod-manifest-path pod-max-pids pods-per-core port provider-id qos-reserved
  read-only-port register-with-taints registry-burst registry-qps reserved-cpus reserved-memory resolv-conf root-dir
  runtime-cgroups runtime-request-timeout streaming-connection-idle-timeout sync-frequency system-cgroups
  system-reserved system-reserved-cgroup tls-cert-file tls-cipher-suites tls-min-version tls-private-key-file
  topology-manager-policy topology-manager-policy-options topology-manager-scope v vmodule volume-plugin-dir
  volume-stats-agg-period`;

const flagError = (problem: string) => new Error(`failed to parse kubelet flag: ${problem}`);

export function parseFlags(args: readonly string[]): Map<string, string> {
  const flags = new Map<string, string>();
  // In a flag list, a trailing "=" marks a flag that takes a value.
  const specs = flagList(`${booleanFlags} ${valueFlags.replace(/\S+/g, '$&=')}`);
  for (const token of scan(args, specs)) {
    if (token.type === 'operand') throw new Error(`unknown command ${token.value}`);
    if (token.type === 'error') throw flagError(token.error.message);
    if (token.type === 'flag') flags.set(token.spec.name, token.value);
  }
  return flags;
}

/** Parses "a=1,b=2". */
export function parsePairs(text: string, separator = '='): Record<string, string> {
  const pairs = text.split(',').flatMap((pair) => (pair ? [pair.split(separator)] : []));
  if (pairs.some((pair) => pair.length !== 2)) throw flagError(`malformed pair, expect string${separator}string`);
  return Object.fromEntries(pairs);
}

/** Flags that override fields of the configuration file. */
export const configurationFlags: Record<string, (value: string) => object> = {
  'client-ca-file': (clientCAFile) => ({ authentication: { x509: { clientCAFile } } }),
  'cluster-dns': (value) => ({ clusterDNS: value.split(',') }),
  'cluster-domain': (clusterDomain) => ({ clusterDomain }),
  'container-runtime-endpoint': (containerRuntimeEndpoint) => ({ containerRuntimeEndpoint }),
  'eviction-hard': (value) => ({ evictionHard: parsePairs(value, '<') }),
  'kube-reserved': (value) => ({ kubeReserved: parsePairs(value) }),
  'max-pods'(value) {
    if (/^-?\d+$/.test(value)) return { maxPods: Number(value) };
    throw flagError(
      `invalid argument "${value}" for "--max-pods" flag: strconv.ParseInt: parsing "${value}": invalid syntax`,
    );
  },
  'pod-manifest-path': (staticPodPath) => ({ staticPodPath }),
  'register-with-taints': (text) => ({
    registerWithTaints: text.split(',').map((taint) => {
      const { key, value, effect } = taintSyntax.exec(taint)?.groups ?? {};
      if (!key) throw flagError(`invalid taint spec: ${taint}`);
      return { key, value, effect };
    }),
  }),
  'seccomp-default': (value) => ({ seccompDefault: /^(1|t|true)$/i.test(value) }),
  'sync-frequency': (syncFrequency) => ({ syncFrequency }),
  'system-reserved': (value) => ({ systemReserved: parsePairs(value) }),
};
