// Finds what blocks a connection from a pod to an IP address and port.

import type { Node, Pod, Service } from '../../../api/generated/types.ts';
import { isReady } from '../../../api/helpers/readiness.ts';
import { isStartingSlowly } from '../../../api/slow-start.ts';
import { parseIp } from '../../../api/util/ip.ts';
import { explainAddons } from '../../addons/registry.ts';
import { argsOf, type ClusterReader, hasNoEgress } from '../../cluster-reader.ts';
import {
  attributed,
  code,
  type Explanation,
  type Finding,
  finding,
  formatDuration,
  formatList,
  namespaceFlag,
} from '../../explanation.ts';
import { startingSlowly } from '../pods/slowness.ts';
import { serviceNamed } from './dns.ts';
import { checkPort, crashedContainer, isLoopback, listSocketsCommand } from './listeners.ts';
import { isMeshPort, meshToPod, meshToService, proxyTypeOf } from './mesh.ts';
import { packetLoss } from './packet-loss.ts';
import { blockedByPolicy, blockedFromService } from './policy-check.ts';
import { checkService } from './service-endpoints.ts';
import { withPort } from './service-ports.ts';
import { selectedPods } from './service-selector.ts';

const dnsPort = 53;
const maxCheckedAttempts = 5;
/** The nodes are in 172.18.0.0/16, and a node's bridge has the first address of its pod CIDR. */
const nodeOrBridgeAddress = /^172\.18\.|^10\.244\.\d+\.1$/;

export interface Destination {
  /** An IP address or a host name. */
  address: string;
  port?: number | undefined;
  protocol?: string;
}

function toFinding(why: Explanation | undefined, obstacle?: Finding['obstacle']): Finding | undefined {
  if (!why) return undefined;
  const found = { text: why.sentence, fix: why.fix ?? { text: 'Try again.' } };
  return obstacle ? { ...found, obstacle } : found;
}

const ifStuck = (why: Explanation | undefined) => (why?.state === 'stuck' ? why : undefined);

export async function serviceAt(reader: ClusterReader, caller: Pod, address: string): Promise<Service | undefined> {
  if (!parseIp(address)) return serviceNamed(reader, address, caller.metadata.namespace);
  return (await reader.list<Service>('Service')).find((service) => addressesOf(service).includes(address));
}

export const addressesOf = ({ spec, status }: Service) => [
  spec.clusterIP,
  ...(spec.externalIPs ?? []),
  ...(status?.loadBalancer?.ingress ?? []).map(({ ip }) => ip),
];

const isNodeAddress = async (reader: ClusterReader, address: string) =>
  (await reader.list<Node>('Node')).some(({ status }) => status?.addresses?.some((each) => each.address === address));

/** The Service and its port behind a node port. */
export async function nodePortAt(reader: ClusterReader, { address, port }: Destination) {
  for (const service of await reader.list<Service>('Service')) {
    const exposed = port && service.spec.ports?.find(({ nodePort }) => nodePort === port);
    if (exposed && (await isNodeAddress(reader, address))) return { service, port: exposed.port };
  }
  return undefined;
}

/** A finished pod still shows an IP address that is no longer its own. */
const activePodAt = async (reader: ClusterReader, address: string) =>
  (await reader.list<Pod>('Pod')).find(
    ({ spec, status }) =>
      status?.podIP === address && /^(?:Running|Pending)$/.test(status.phase ?? '') && !spec.hostNetwork,
  );

/** The pod that has an address, or those behind the Service that has it. */
async function podsAt(reader: ClusterReader, caller: Pod, address: string): Promise<readonly Pod[]> {
  const service = await serviceAt(reader, caller, address);
  if (service) return selectedPods(reader, service);
  const pod = await activePodAt(reader, address);
  return pod ? [pod] : [];
}

/** What drops packets on the way to a pod or Service. A partial loss explains a timeout, but no other error. */
export async function dialLoss(reader: ClusterReader, caller: Pod, { address }: Destination) {
  if (!reader.underlay) return undefined;
  const service = await serviceAt(reader, caller, address);
  if (service?.spec.internalTrafficPolicy === 'Local') return undefined;
  if (service) return packetLoss(reader, caller, (await selectedPods(reader, service)).filter(isReady));
  const pod = await activePodAt(reader, address);
  return pod && packetLoss(reader, caller, [pod]);
}

/** Undefined if no obstacle is found. */
export async function dialFault(
  reader: ClusterReader,
  caller: Pod,
  destination: Destination,
): Promise<Finding | undefined> {
  const loss = await dialLoss(reader, caller, destination);
  return loss?.affects === 'everything' ? loss : destinationFault(reader, caller, destination);
}

async function destinationFault(
  reader: ClusterReader,
  caller: Pod,
  destination: Destination,
): Promise<Finding | undefined> {
  const { address } = destination;
  if (isLoopback(address) || address === '0.0.0.0') return loopbackFault(reader, caller, destination);
  const service = await serviceAt(reader, caller, address);
  if (service) return serviceFault(reader, caller, service, destination);
  if (!parseIp(address)) return undefined;
  const pod = await activePodAt(reader, address);
  if (pod) return podFault(reader, caller, pod, destination);
  if (await isNodeAddress(reader, address)) {
    const exposed = await nodePortAt(reader, destination);
    return exposed && serviceFault(reader, caller, exposed.service, { ...destination, port: exposed.port });
  }

  // Node addresses and each node's bridge are part of the cluster too.
  const isNodeOrBridge = nodeOrBridgeAddress.test(address);
  const isIpv6 = address.includes(':');
  if (!(await hasNoEgress(reader, caller)) || isNodeOrBridge || isIpv6) return undefined;
  const looksLikePodOrService = address.startsWith('10.');
  if (looksLikePodOrService) {
    // A pod that dials endpoints directly is left with stale IP addresses after each scale-down.
    if (explainAddons.some((addon) => addon.watchesEndpoints?.(caller))) return undefined;
    return finding(
      `No pod or Service has the IP address ${address}.`,
      'IP addresses change; connect to the name of a Service.',
      'kubectl get pods,services -A -o wide',
    );
  }
  return finding(
    `${address} is outside the cluster, and this cluster has no internet access.`,
    'Run what the program needs inside the cluster.',
  );
}

/** Destinations that the node saw the pod dial, newest first, without DNS queries. */
export const dialled = async (reader: ClusterReader, pod: Pod) =>
  ((await reader.connections(pod)) ?? []).filter(({ port }) => port !== dnsPort);

/** The pods at `address` if that is known, or else at the pod's newest destinations. */
export async function peersOf(reader: ClusterReader, pod: Pod, address?: string): Promise<Pod[]> {
  const named = address ? await podsAt(reader, pod, address) : [];
  if (named.length > 0) return [...named];
  const attempts = (await dialled(reader, pod)).slice(0, maxCheckedAttempts);
  return (await Promise.all(attempts.map((each) => podsAt(reader, pod, each.address)))).flat();
}

/** The newest recorded connection attempt that cannot succeed. */
export async function recentDialFault(
  reader: ClusterReader,
  pod: Pod,
  withinMs = Infinity,
): Promise<Finding | undefined> {
  const recent = (await dialled(reader, pod)).filter(({ ageMs }) => ageMs < withinMs);
  for (const attempt of recent.slice(0, maxCheckedAttempts)) {
    const fault = await dialFault(reader, pod, attempt);
    if (fault) {
      return {
        ...fault,
        text: `It dialled ${attempt.address}:${attempt.port} ${formatDuration(attempt.ageMs)} ago. ${fault.text}`,
      };
    }
  }
  return undefined;
}

async function loopbackFault(
  reader: ClusterReader,
  caller: Pod,
  { address, port }: Destination,
): Promise<Finding | undefined> {
  const { namespace } = caller.metadata;
  const sockets = (await reader.inspect(caller))?.listeners?.filter(({ protocol }) => protocol === 'TCP');
  if (caller.spec.hostNetwork || sockets?.some((each) => each.port === port)) return undefined;
  const own = `${code(address)} is the pod itself, not its node or another pod.`;
  if (caller.status?.initContainerStatuses?.some(({ ready }) => !ready)) {
    return finding(
      `${own} Its main containers start only after its init containers have finished.`,
      'Run the server as a sidecar or behind a Service.',
    );
  }

  const ownSockets = sockets?.filter((each) => !isMeshPort(caller, each.port)) ?? [];
  const ports = [...new Set(ownSockets.map((each) => String(each.port)))];
  const listening = ports.length > 0 ? `TCP ${formatList(ports)}` : 'no TCP port';
  const observed = sockets ? ` The pod listens on ${listening}.` : '';
  const service = (await reader.list<Service>('Service', namespace)).find(({ spec }) =>
    spec.ports?.some((each) => each.port === port),
  );
  if (!service && caller.spec.containers.length > 1 && ports.length > 0) {
    return finding(
      `No container of the pod listens on port ${port}.${observed}`,
      'Use the port that the other container listens on, or the name of a Service if the server is in another pod.',
    );
  }

  const hint = service ? ` The Service ${code(service.metadata.name)} has port ${port}.` : '';
  return finding(
    `${own}${observed}${hint}`,
    'To reach another pod, use the name of its Service.',
    `kubectl get services${namespaceFlag(namespace)}`,
  );
}

async function podFault(
  reader: ClusterReader,
  caller: Pod,
  pod: Pod,
  { port, protocol = 'TCP' }: Destination,
): Promise<Finding | undefined> {
  const blocked = await blockedByPolicy(reader, caller, pod, port ? [{ port, protocol }] : []);
  if (blocked || !port) return toFinding(blocked, 'policy');
  const portCheck = await checkPort(reader, pod, port, protocol);
  if (portCheck.state !== 'closed') {
    // A proxy dials pod IP addresses for Services too, so the address does not show whether it used mutual TLS.
    if (proxyTypeOf(caller)) return undefined;
    return toFinding(ifStuck(await meshToPod(reader, caller, pod, [{ port, protocol }])));
  }
  const found = finding(
    `The pod ${pod.metadata.name} ${portCheck.text}.`,
    portCheck.advice ?? "Use the program's own port: a pod IP address or a headless Service does not translate ports.",
    listSocketsCommand(pod),
  );
  return portCheck.slow ? { ...found, transient: true } : found;
}

async function serviceFault(
  reader: ClusterReader,
  caller: Pod,
  service: Service,
  destination: Destination,
): Promise<Finding | undefined> {
  const { port, protocol = 'TCP' } = destination;
  const { ports = [], clusterIP, externalName } = service.spec;
  const name = code(service.metadata.name);
  const pods = await selectedPods(reader, service);
  if (clusterIP === 'None' && pods[0]) return podFault(reader, caller, pods[0], destination);
  const used = ports.find((each) => each.port === port && (each.protocol ?? 'TCP') === protocol);
  if (port && !used && !externalName && clusterIP !== 'None') {
    const mistakenField = (['targetPort', 'nodePort'] as const).find((field) =>
      ports.some((each) => each[field] === port && each.port !== port),
    );
    const offered = formatList(ports.map((each) => `${each.protocol ?? 'TCP'} ${each.port}`));
    const hint = mistakenField ? ` (that is its ${mistakenField})` : '';
    return finding(
      `The Service ${name} has no ${protocol} port ${port}${hint}; it has ${offered}.`,
      "Connect to the Service's port.",
      `kubectl get service ${argsOf(service)}`,
    );
  }

  const called = withPort(service, used);
  const why = await checkService(reader, called);
  const key = { kind: 'Service', name: service.metadata.name };
  const starting = pods.find((pod) => isStartingSlowly(pod) && !crashedContainer(pod));
  if (why.state === 'waiting' && starting) {
    return {
      ...finding(attributed(key, `Its pod ${starting.metadata.name} ${startingSlowly}.`), 'Wait, and try again.'),
      transient: true,
      obstacle: 'service',
    };
  }
  if (why.state !== 'ok') return toFinding({ ...why, sentence: attributed(key, why.sentence) }, 'service');

  const blocked = await blockedFromService(reader, caller, called, pods);
  return toFinding(blocked, 'policy') ?? toFinding(ifStuck(await meshToService(reader, caller, called)));
}
