// What the NetworkPolicies on a Service's pods admit, whether or not a client has tried to connect.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { rulesOf } from './network-policy.ts';
import { portsField } from './observations.ts';
import { describePeers, policiesAllow, policyCauses } from './policy-causes.ts';
import { admits, blockedOnSide, policiesOf, targetPorts } from './policy-check.ts';
import { withPort } from './service-ports.ts';
import { servicesSelecting } from './service-selector.ts';

/** What keeps every client from the Service's ports on this pod. */
async function blockedForAll(reader: ClusterReader, service: Service, pod: Pod) {
  const cause = await blockedOnSide(reader, 'Ingress', pod, undefined, targetPorts(pod, service));
  return cause && { ...cause, evidence: [...cause.evidence, portsField(service)] };
}

/** A cause if they admit no client, a sentence if they admit only some, and otherwise undefined. */
export async function ingressLimits(
  reader: ClusterReader,
  service: Service,
  [pod]: readonly Pod[],
): Promise<Cause | string | undefined> {
  const blocked = pod && (await blockedForAll(reader, service, pod));
  if (!pod || blocked) return blocked;
  const policies = await policiesOf(reader, pod, 'Ingress');
  const rules = policies.flatMap(({ spec }) => rulesOf(spec, 'Ingress'));
  const open = rules.filter((rule) => admits(rule, targetPorts(pod, service), pod));
  if (open.length === 0 || open.some(({ peers }) => peers.length === 0)) return undefined;
  const peers = open.flatMap((rule) => rule.peers);
  const subject = policiesAllow(policies.map(({ metadata }) => metadata.name));
  return `${subject} ingress to its pods only from ${describePeers(peers, service.metadata.namespace)}.`;
}

/** An ingress rule that has a Service's port or nodePort, while no rule allows the port that it is translated to. */
export async function untranslatedPolicyPort(reader: ClusterReader, pod: Pod): Promise<Cause | undefined> {
  if ((await policiesOf(reader, pod, 'Ingress')).length === 0) return undefined;
  for (const service of await servicesSelecting(reader, [pod])) {
    for (const exposed of service.spec.ports ?? []) {
      const cause = await blockedForAll(reader, withPort(service, exposed), pod);
      if (!policyCauses.policyOmitsPort.is(cause)) continue;
      if (cause.allowed.some(({ port }) => port && [exposed.port, exposed.nodePort].includes(Number(port))))
        return cause;
    }
  }
  return undefined;
}
