// Finds what blocks a connection from a pod to an IP address and port.

import type { Node, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { isStartingSlowly } from '../../../kubernetes/api/slow-start.ts';
import { parseIp } from '../../../kubernetes/api/util/ip.ts';
import { explainAddons } from '../../addons/registry.ts';
import type { Cause } from '../../causes/cause.ts';
import { ranked } from '../../causes/ranking.ts';
import { type ClusterReader, hasNoEgress, keyOf } from '../../cluster-reader.ts';
import { field, listening, record } from '../../observation.ts';
import type { Subjects } from '../../rules/rule.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { serviceNamed } from './dns.ts';
import { crashedContainer, isLoopback, portFault } from './listeners.ts';
import { isMeshPort, meshToPod, meshToService, proxyTypeOf } from './mesh.ts';
import { createdAt, effectOf, readyField } from './observations.ts';
import { packetLoss } from './packet-loss.ts';
import { blockedByPolicy, blockedFromService } from './policy-check.ts';
import { portCauses } from './port-causes.ts';
import { serviceCauses } from './service-causes.ts';
import { checkService, obstacleIn } from './service-endpoints.ts';
import { missingPort, withPort } from './service-ports.ts';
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
): Promise<Cause | undefined> {
  const loss = await dialLoss(reader, caller, destination);
  return loss?.affects === 'everything' ? loss : destinationFault(reader, caller, destination);
}

async function destinationFault(
  reader: ClusterReader,
  caller: Pod,
  destination: Destination,
): Promise<Cause | undefined> {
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
  const place = { instance: address, value: address };
  if (!address.startsWith('10.')) {
    const evidence = [record(caller, `Its node ${caller.spec.nodeName} has no route to the internet.`)];
    return portCauses.addressOutsideCluster({ ...place, evidence });
  }
  // A pod that dials endpoints directly is left with stale IP addresses after each scale-down.
  if (explainAddons.some((addon) => addon.watchesEndpoints?.(caller))) return undefined;
  const unlisted = `${address} is not in the lists of pods and Services.`;
  const evidence = [record(undefined, unlisted, 'kubectl get pods,services -A -o wide')];
  return portCauses.addressUnassigned({ ...place, evidence });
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

/** The newest recorded connection attempt that cannot succeed. The program may have coped with its failure. */
export async function recentDialFault(
  reader: ClusterReader,
  pod: Pod,
  withinMs = Infinity,
): Promise<Cause | undefined> {
  const recent = (await dialled(reader, pod)).filter(({ ageMs }) => ageMs < withinMs);
  const faults: Cause[] = [];
  for (const attempt of recent.slice(0, maxCheckedAttempts)) {
    const fault = await dialFault(reader, pod, attempt);
    if (!fault) continue;
    const value = `${attempt.address}:${attempt.port}`;
    const dial = { ...effectOf(fault), instance: value, value, ageMs: attempt.ageMs };
    faults.push(portCauses.dialledBlockedAddress({ ...dial, relevance: 'onPath' }));
    if (fault.basis === 'observed') break;
  }
  return ranked(faults)[0];
}

async function loopbackFault(
  reader: ClusterReader,
  caller: Pod,
  { address, port }: Destination,
): Promise<Cause | undefined> {
  const sockets = (await reader.inspect(caller))?.listeners?.filter(({ protocol }) => protocol === 'TCP');
  if (caller.spec.hostNetwork || sockets?.some((each) => each.port === port)) return undefined;
  const dial = { object: keyOf(caller), instance: `${port}`, since: createdAt(caller), address, port };
  const { initContainerStatuses = [], containerStatuses = [] } = caller.status ?? {};
  // A sidecar can be unready beside running containers.
  if (initContainerStatuses.some(({ ready }) => !ready) && !containerStatuses.some(({ state }) => state?.running)) {
    return portCauses.loopbackBeforeMainContainers({ ...dial, evidence: [readyField(caller)] });
  }

  const { containers } = caller.spec;
  const names = containers.map(({ name }) => name);
  const seen = sockets ? listening(caller, sockets) : field(caller, 'spec.containers[*].name', names);
  const hasSiblings = containers.length > 1;
  const server = containers.find((each) => each.ports?.some(({ containerPort }) => containerPort === port));
  if (hasSiblings && server) {
    const evidence = [seen, field(caller, `spec.containers[${server.name}].ports`, server.ports)];
    return sockets && portCauses.siblingDoesNotListen({ ...dial, evidence, container: server.name });
  }

  const services = await reader.list<Service>('Service', caller.metadata.namespace);
  return portCauses.loopbackIsOwnPod({
    ...dial,
    basis: !sockets && (hasSiblings || server) ? 'inferred' : 'observed',
    evidence: [seen],
    open: sockets && [...new Set(sockets.map((each) => each.port))].filter((each) => !isMeshPort(caller, each)),
    services: services
      .filter(({ spec }) => spec.ports?.some((each) => each.port === port))
      .map(({ metadata }) => metadata.name),
  });
}

async function podFault(
  reader: ClusterReader,
  caller: Pod,
  pod: Pod,
  { port, protocol = 'TCP' }: Destination,
): Promise<Cause | undefined> {
  const blocked = await blockedByPolicy(reader, caller, pod, port ? [{ port, protocol }] : []);
  if (blocked || !port) return blocked;
  const closed = await portFault(reader, pod, port, protocol);
  // A proxy dials pod IP addresses for Services too, so the address does not show whether it used mutual TLS.
  if (closed || proxyTypeOf(caller)) return closed;
  const mesh = await meshToPod(reader, caller, pod, [{ port, protocol }]);
  return mesh && obstacleIn(mesh);
}

async function serviceFault(
  reader: ClusterReader,
  caller: Pod,
  service: Service,
  destination: Destination,
): Promise<Cause | undefined> {
  const { port, protocol = 'TCP' } = destination;
  const { ports = [], clusterIP, externalName } = service.spec;
  const [pod] = await selectedPods(reader, service);
  if (clusterIP === 'None' && pod) return podFault(reader, caller, pod, destination);
  const used = ports.find((each) => each.port === port && (each.protocol ?? 'TCP') === protocol);
  if (port && !used && !externalName && clusterIP !== 'None') return missingPort(service, port, protocol);
  return ranked(await causesOf(reader, 'serviceCall', { caller, service: withPort(service, used) }))[0];
}

type ServiceCall = Subjects['serviceCall'];

export const calledServiceFault: Rule<ServiceCall> = async (reader, { service }) => {
  const why = await checkService(reader, service);
  const own = { subject: { ...keyOf(service), kind: 'Service' }, obstacle: 'service' as const };
  const slow = (await selectedPods(reader, service)).find((pod) => isStartingSlowly(pod) && !crashedContainer(pod));
  if (why.state === 'waiting' && slow) {
    const place = { object: keyOf(slow), evidence: [readyField(slow)], since: createdAt(slow) };
    return serviceCauses.servicePodStartsSlowly({ ...place, ...own, transient: true, pod: slow.metadata.name });
  }
  const cause = obstacleIn(why);
  return cause && { ...cause, ...own };
};

export const callBlockedByPolicy: Rule<ServiceCall> = (reader, { caller, service }) =>
  blockedFromService(reader, caller, service);

export const callBlockedByMesh: Rule<ServiceCall> = async (reader, { caller, service }) => {
  const why = await meshToService(reader, caller, service);
  return why && obstacleIn(why);
};
