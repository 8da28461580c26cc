// Upstream's commands and flags that are not implemented, each with a reason or an alternative.

import { manualUrl } from '../../../base/lib/manual.ts';

const reasons: [names: RegExp, reason: string][] = [
  [/^(waypoint|ztunnel-config|zc)$/, 'The mesh has sidecars only, not ambient mode'],
  [/^(create-remote-secret|remote-clusters|--remote-contexts|experimental workload)$/, 'The mesh spans one cluster'],
  [
    /^(tag|upgrade|--revision|-r)$/,
    "There is one version and one revision. Change its settings with 'istioctl install'",
  ],
  [/^(operator|manifest (diff|translate)|profile diff)$/, "There are no Helm charts. See 'istioctl install --help'"],
  [/^(validate|v)$/, "Use 'istioctl analyze FILE' or 'kubectl apply --dry-run=server -f FILE'"],
  [/^(verify-install|bug-report|experimental precheck)$/, "Use 'addons list' and 'istioctl analyze -A'"],
  [
    /^(admin|experimental (config|internal-debug)|dashboard (controlz|istiod-debug))$/,
    "For istiod's log, use 'kubectl logs -n istio-system deploy/istiod'",
  ],
  [/^options$/, 'The --help of each command lists all its flags'],
  [/^(authz|authn|experimental authz)$/, "Use 'istioctl x describe pod NAME'"],
  [/^experimental (check-inject|injector)$/, "Use 'istioctl analyze' or 'why pod/NAME'"],
  [/^experimental (metrics|m)$/, "Use 'istioctl dashboard kiali'"],
  [
    /^(dashboard (envoy|proxy)|experimental (envoy-stats|es))$/,
    "Use 'kubectl exec POD -c istio-proxy -- pilot-agent request GET stats'",
  ],
  [
    /^(proxy-config (bootstrap|b|ecds|ec|eds)|--file|--xds-\w+|--proxy-admin-port)$/,
    "The proxy is not Envoy and does not use xDS. Use 'istioctl proxy-config all POD'",
  ],
  [/^proxy-config (rootca-compare|rc)$/, "Use 'istioctl proxy-config secret POD'"],
  [
    /^--(injectConfigFile|injectConfigMapName|meshConfigMapName|webhookConfig|operatorFileName)$/,
    'The injection template is built in. Use --meshConfigFile and --valuesFile',
  ],
];

/** @param name a command without "istioctl", or a flag */
export function rejectUnsupported(name: string): void {
  for (const [names, reason] of reasons) {
    if (!names.test(name)) continue;
    const manual = manualUrl('addons/istio.md#istioctl');
    throw new Error(`'${name}' is not supported by Drydock's istioctl. ${reason}. See ${manual}`);
  }
}
