// Whether NetworkPolicies leave a Service any client. A rule for clients that are not in the input admits somebody.

import { limits, matchesPeer } from '../../../explain/diagnose/network/isolation.ts';
import { portsOf } from '../../../explain/diagnose/network/listeners.ts';
import { mayReachDns, type Rule, rulesOf } from '../../../explain/diagnose/network/network-policy.ts';
import { allows, type Port, targetPorts } from '../../../explain/diagnose/network/policy-check.ts';
import { selects } from '../../../explain/diagnose/network/policy-selector.ts';
import { withPort } from '../../../explain/diagnose/network/service-ports.ts';
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  Pod,
  Service,
  ServicePort,
} from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import type { Cause } from '../causes/cause.ts';
import { fieldOf } from '../causes/subject.ts';
import { allContainers } from '../input/workloads.ts';
import type { RouteBackend } from './annotations.ts';
import { isHeadless, portKey, settingsOf } from './ports.ts';
import { routesTo, serviceName } from './routes.ts';

/** What decides who may reach a Service. */
export interface Network {
  networkPolicies: readonly NetworkPolicy[];
  services: readonly Service[];
  pods: readonly Pod[];
}

/** One pod behind a Service, on one of its ports. Without `port`, on any. */
export interface Destination {
  service: Service;
  port?: ServicePort | undefined;
  pod: Pod;
}

type Side = 'Ingress' | 'Egress';

const namespaceLabel = 'kubernetes.io/metadata.name';
const hostVariable = /HOST|ADDR|SERVER|ENDPOINT|UPSTREAM/i;

const policiesOf = ({ networkPolicies }: Network, pod: Pod, side: Side) =>
  networkPolicies.filter((policy) => limits(policy, side) && selects(policy, pod));

const allRules = (policies: readonly NetworkPolicy[], side: Side) =>
  policies.flatMap(({ spec }) => rulesOf(spec, side));

function policyField(policy: NetworkPolicy, path: string) {
  const { namespace, name } = policy.metadata;
  return fieldOf({ kind: 'NetworkPolicy', namespace, name }, policy, path);
}

export const selectsPod = ({ metadata, spec }: Service, pod: Pod): boolean =>
  metadata.namespace === pod.metadata.namespace && matches({ matchLabels: spec.selector }, pod.metadata.labels);

/** The clients of a headless Service connect to the pod itself, on any port. */
function podPorts({ service, port, pod }: Destination): Port[] {
  const targets = targetPorts(pod, withPort(service, port));
  return isHeadless(service) ? [...targets, ...targetPorts(pod)] : targets;
}

function allowsPort({ ports }: Rule, destination: Destination): boolean {
  const wanted = podPorts(destination);
  if (ports.length === 0 || wanted.length === 0) return true;
  return ports.some((each) => wanted.some((port) => allows(each, port, destination.pod)));
}

const isLocal = ({ ipBlock, namespaceSelector }: NetworkPolicyPeer) => !ipBlock && !namespaceSelector;

/** The real IP addresses of pods are unknown, and so are the labels of a namespace other than its name. */
function mayMatch({ ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer, pod: Pod, owner: Pod): boolean {
  if (ipBlock) return true;
  const { namespace = '' } = pod.metadata;
  const byName = namespaceSelector && {
    matchExpressions: namespaceSelector.matchExpressions?.filter(({ key }) => key === namespaceLabel),
    matchLabels: { [namespaceLabel]: namespaceSelector.matchLabels?.[namespaceLabel] ?? namespace },
  };
  const peer = { podSelector, namespaceSelector: byName };
  return matchesPeer(peer, pod, owner.metadata.namespace, { [namespaceLabel]: namespace });
}

/** Undefined if anybody may connect. */
function admittedPeers(network: Network, destination: Destination): NetworkPolicyPeer[] | undefined {
  const policies = policiesOf(network, destination.pod, 'Ingress');
  const rules = allRules(policies, 'Ingress').filter((rule) => allowsPort(rule, destination));
  if (policies.length === 0 || rules.some(({ peers }) => peers.length === 0)) return undefined;
  return rules.flatMap(({ peers }) => peers);
}

/** The pods of tasks come and go, so the result would depend on the moment. */
const possibleClients = ({ pods }: Network, service: Service) =>
  pods.filter((pod) => !selectsPod(service, pod) && (pod.spec.restartPolicy ?? 'Always') === 'Always');

const clientsOf = (network: Network, { service, pod }: Destination, peer: NetworkPolicyPeer) =>
  possibleClients(network, service).filter((client) => mayMatch(peer, client, pod));

/** The ingress rule that comes closest, given that none allows the port. */
function deniedPortCause(policies: readonly NetworkPolicy[], destination: Destination): Cause {
  const target = podPorts(destination)[0];
  const cause = { type: 'policyDeniesPort', ...(target && { port: portKey(target) }) } as const;
  for (const policy of policies) {
    for (const [i, { ports }] of rulesOf(policy.spec, 'Ingress').entries()) {
      for (const [j, allowed] of ports.entries()) {
        const path = `spec.ingress[${i}].ports[${j}]`;
        if (target && allows({ ...allowed, protocol: target.protocol }, target, destination.pod)) {
          return { ...cause, flaw: 'protocol', ...policyField(policy, `${path}.protocol`) };
        }
        const { port, nodePort, name } = destination.port ?? {};
        if (allowed.port !== undefined && [port, nodePort, name].includes(allowed.port)) {
          return { ...cause, flaw: 'servicePort', ...policyField(policy, `${path}.port`) };
        }
      }
    }
  }
  return { ...cause, flaw: 'noRule', ...ingressField(policies) };
}

/** That of a policy with rules rather than that of a default deny. */
const ingressField = (policies: readonly NetworkPolicy[]) =>
  policyField(policies.find(({ spec }) => spec.ingress?.length) ?? policies[0]!, 'spec.ingress');

const isExposed = ({ spec }: Service) => spec.type === 'LoadBalancer' || spec.type === 'NodePort';

/** A pod that gets traffic from outside the cluster may be an ingress controller. */
const mayBeProxy = ({ services }: Network, pod: Pod) =>
  pod.spec.hostNetwork ||
  portsOf(pod).some(({ hostPort }) => hostPort) ||
  services.some((service) => isExposed(service) && selectsPod(service, pod));

/** Whether the proxy that implements a route may connect. `doubtful`: only if it runs in the Service's namespace. */
export function routeAccess(
  network: Network,
  destination: Destination,
  { hasLocalGateway }: RouteBackend,
): 'admitted' | 'doubtful' | 'denied' {
  const peers = admittedPeers(network, destination);
  if (!peers?.every(isLocal)) return 'admitted';
  const clients = peers.flatMap((peer) => clientsOf(network, destination, peer));
  if (clients.some((client) => mayBeProxy(network, client))) return 'admitted';
  const namesKnownPods = (peer: NetworkPolicyPeer) =>
    !matches(peer.podSelector, {}) && network.pods.some((pod) => mayMatch(peer, pod, destination.pod));
  if (peers.every(namesKnownPods)) return 'denied';
  return hasLocalGateway ? 'admitted' : 'doubtful';
}

/** The route or load balancer whose traffic no rule admits. */
function deniedEntry(network: Network, destination: Destination) {
  const { service, port, pod } = destination;
  // No selector matches an external client. One open port is enough, because the others may be for internal use.
  const peers = service.spec.type === 'LoadBalancer' ? admittedPeers(network, { service, pod }) : undefined;
  if (peers?.every(({ ipBlock }) => !ipBlock)) return serviceName(service);
  return routesTo(service, port).find((backend) => routeAccess(network, destination, backend) === 'denied')?.route;
}

/** Whether the pod's arguments or variables have the Service as a host. */
function calls(client: Pod, { metadata: { name, namespace } }: Service): boolean {
  const qualified = `\\.${namespace}(\\.svc[\\w.]*)?`;
  const host = name + (client.metadata.namespace === namespace ? `(${qualified})?` : qualified);
  const address = new RegExp(`(//|@)${host}(?![\\w.-])|(^|[\\s=,])${host}:\\d`);
  const variables = allContainers(client.spec).flatMap(({ env }) => env ?? []);
  return (
    settingsOf(client).some((text) => address.test(text)) ||
    variables.some((each) => hostVariable.test(each.name) && new RegExp(`^${host}$`).test(each.value ?? ''))
  );
}

/** A client needs no name server if it has the Service's IP address, or a resolver of its own. */
function needsDns(client: Pod, service: Service): boolean {
  const variable = `${service.metadata.name.toUpperCase().replaceAll('-', '_')}_SERVICE_HOST`;
  const { dnsPolicy, hostAliases = [] } = client.spec;
  const hasAddress = hostAliases.length > 0 || settingsOf(client).some((text) => text.includes(variable));
  return !hasAddress && dnsPolicy !== 'None' && client.metadata.namespace !== 'kube-system';
}

/** Why a client's egress policies keep it from every port of the Service. */
function egressCause(network: Network, client: Pod, { service, pod }: Destination): Cause | undefined {
  const policies = policiesOf(network, client, 'Egress');
  const policy = policies.find(({ spec }) => spec.egress?.length) ?? policies[0];
  if (!policy) return undefined;
  const rules = allRules(policies, 'Egress');
  const reachesPod = (rule: Rule) =>
    allowsPort(rule, { service, pod }) &&
    (rule.peers.length === 0 || rule.peers.some((peer) => mayMatch(peer, pod, client)));
  const cause = { type: 'policyDeniesEgress', ...policyField(policy, 'spec.egress') } as const;
  if (!rules.some(reachesPod)) return { ...cause, to: 'service' };
  return needsDns(client, service) && !rules.some(mayReachDns) ? { ...cause, to: 'dns' } : undefined;
}

/** The admitted pods that name the Service or, if none does, all admitted pods, provided that the input has them all. */
function knownClients(network: Network, destination: Destination): Pod[] {
  const { service } = destination;
  if (isExposed(service) || routesTo(service).length > 0) return [];
  const peers = admittedPeers(network, destination);
  const byPeer = peers?.map((peer) => clientsOf(network, destination, peer));
  const admitted = byPeer?.flat() ?? possibleClients(network, service);
  const callers = admitted.filter((client) => calls(client, service));
  if (callers.length > 0) return callers;
  // The clients of a headless Service are often its own pods.
  const areAllKnown = !isHeadless(service) && peers?.every(isLocal) && byPeer?.every((clients) => clients.length > 0);
  return areAllKnown ? admitted : [];
}

/** Why the policies leave the destination without its clients. */
export function policyCause(network: Network, destination: Destination): Cause | undefined {
  if (network.networkPolicies.length === 0) return undefined;
  const policies = policiesOf(network, destination.pod, 'Ingress');
  if (admittedPeers(network, destination)?.length === 0) return deniedPortCause(policies, destination);
  const entry = deniedEntry(network, destination);
  if (entry) return { type: 'policyDeniesEntry', entry, ...ingressField(policies) };
  const causes = knownClients(network, destination).map((client) => egressCause(network, client, destination));
  return causes.every(Boolean) ? causes[0] : undefined;
}

/** Whether the policies admit clients, but none of the input's pods. */
export function admitsOnlyOthers(network: Network, destination: Destination): boolean {
  const peers = admittedPeers(network, destination) ?? [];
  const isInInput = (peer: NetworkPolicyPeer) => isLocal(peer) && clientsOf(network, destination, peer).length > 0;
  return peers.length > 0 && !peers.some(isInInput);
}
