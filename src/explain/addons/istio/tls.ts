// Compares the TLS mode that clients use with the one that a pod accepts.

import {
  type DestinationRule,
  destinationRulesFor,
  proxyPorts,
  proxyTypeOf,
  serviceHostname,
  type TrafficPolicy,
  type Workload,
  workloadOf,
} from '../../../addons/istio/api/index.ts';
import type { MtlsSetting } from '../../../addons/istio/api/security/config.ts';
import { mtlsFor } from '../../../addons/istio/api/security/select.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { targetPorts } from '../../diagnose/network/policy-check.ts';
import { withPort } from '../../diagnose/network/service-ports.ts';
import { ruleCovers } from './destinations.ts';
import { isSystemNamespace } from './injection.ts';
import { meshCauses, type Server } from './mesh-causes.ts';
import { at, keysOf, type Message, type Messages } from './messages.ts';
import { podsBehind, type Snapshot } from './snapshot.ts';

/** Undefined if no sidecar receives the port's connections. */
export function serverTls({ peerAuthentications, mesh }: Snapshot, pod: Pod, port = 0): MtlsSetting | undefined {
  /** Whether the annotation lists the port. Undefined if it is not set. */
  const lists = (annotation: string) => {
    const value = pod.metadata.annotations?.[`traffic.sidecar.istio.io/${annotation}`];
    return value?.split(',').some((each) => ['*', `${port}`].includes(each.trim()));
  };
  const isIncluded = lists('includeInboundPorts') ?? true;
  const isExcluded = lists('excludeInboundPorts') ?? false;
  const isProxyPort = Object.values<number>(proxyPorts).includes(port);
  const captured = isIncluded && !isExcluded && !isProxyPort;
  return proxyTypeOf(pod) === 'sidecar' && captured
    ? mtlsFor(peerAuthentications, workloadOf(pod), port, mesh.rootNamespace)
    : undefined;
}

export const rulesFor = (
  { destinationRules, mesh }: Snapshot,
  service: Service,
  client: Pick<Workload, 'namespace' | 'labels'>,
) =>
  destinationRulesFor(
    destinationRules,
    { hostname: serviceHostname(service), namespace: service.metadata.namespace ?? '' },
    client,
    mesh,
  );

/** The mode for a Service's port; undefined if it is automatic. Port-level settings inherit nothing. */
export function clientTls(rule: DestinationRule | undefined, port: number, subset?: TrafficPolicy) {
  for (const policy of [subset, rule?.spec?.trafficPolicy]) {
    const portLevel = policy?.portLevelSettings?.find((each) => each.port?.number === port);
    const { tls } = portLevel ?? policy ?? {};
    if (tls) return tls.mode ?? 'DISABLE';
    if (portLevel) return undefined;
  }
  return undefined;
}

export function accepts(server: MtlsSetting | undefined, mutual: boolean): boolean {
  const mode = server?.mode ?? 'DISABLE';
  return mutual ? mode !== 'DISABLE' : mode !== 'STRICT';
}

/** `address`: the Service's name and port. */
export const tlsModeConflict = (rule: DestinationRule, mode: string, address: string, server: Server): Message =>
  meshCauses.istioTlsModeConflict({ ...at(rule), instance: address, mode, address, server });

/** The TCP ports of a Service, each with the pod's port. */
export const portPairs = (service: Service, pod: Pod) =>
  (service.spec.ports ?? []).flatMap((servicePort) =>
    targetPorts(pod, withPort(service, servicePort))
      .filter(({ protocol }) => protocol === 'TCP')
      .map(({ port }) => ({ servicePort, port })),
  );

function* conflicts(snapshot: Snapshot, object: DestinationRule, service: Service): Messages {
  const isWildcard = object.spec?.host.startsWith('*');
  // `undefined` stands for the rule's own traffic policy.
  for (const subset of [undefined, ...(object.spec?.subsets ?? [])]) {
    for (const pod of podsBehind(snapshot, service, subset?.labels)) {
      for (const { servicePort, port } of portPairs(service, pod)) {
        const mode = clientTls(object, servicePort.port, subset?.trafficPolicy);
        const server = serverTls(snapshot, pod, port);
        if (!mode || accepts(server, mode === 'ISTIO_MUTUAL')) continue;
        if (isWildcard && isSystemNamespace(pod.metadata.namespace)) continue;
        // A gateway's TLS mode is set by its Gateway.
        if (proxyTypeOf(pod) === 'router') continue;
        const policy = server?.source;
        const address = `${service.metadata.name}:${servicePort.port}`;
        yield {
          ...tlsModeConflict(object, mode, address, { pod: pod.metadata.name, setting: server }),
          blocking: !isWildcard,
          related: keysOf(service, policy && { ...policy, metadata: policy }),
        };
        return;
      }
    }
  }
}

export function* checkTlsModes(snapshot: Snapshot): Messages {
  for (const rule of snapshot.destinationRules) {
    const client = { namespace: rule.metadata.namespace ?? '', labels: rule.spec?.workloadSelector?.matchLabels ?? {} };
    for (const service of snapshot.services) {
      if (ruleCovers(rule, serviceHostname(service)) && rulesFor(snapshot, service, client).includes(rule)) {
        yield* conflicts(snapshot, rule, service);
      }
    }
  }
}
