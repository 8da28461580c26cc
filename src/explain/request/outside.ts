// Why a client outside the pod network, such as the terminal's curl, found no address or no listener.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { Ingress, NetworkPolicy, Node, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { causeIn } from '../causes/ranking.ts';
import { type ClusterReader, keyOf } from '../cluster-reader.ts';
import { examine } from '../diagnose/diagnose.ts';
import { limits } from '../diagnose/network/isolation.ts';
import { isLoopback } from '../diagnose/network/listeners.ts';
import { objectList, portsField } from '../diagnose/network/observations.ts';
import { selects } from '../diagnose/network/policy-selector.ts';
import { missingPort } from '../diagnose/network/service-ports.ts';
import { selectedPods } from '../diagnose/network/service-selector.ts';
import { closestMatch, formatList } from '../explanation.ts';
import { field, locatedAt, record } from '../observation.ts';
import { type Analysis, type Exchange, explainedBy, hostOf } from './model.ts';
import { asCause, continuedBy } from './named-objects.ts';
import { outcomeRecord } from './outcome.ts';
import { requestCauses } from './request-causes.ts';

/** [POD.]NAME[.NAMESPACE[.svc[.cluster.local]]]. A pod's label is recognized only in a name that has `.svc`. */
const serviceDnsName =
  /^(?:[\w-]+\.(?=.*\.svc\b))??(?<name>[\w-]+)(?:\.(?<namespace>[\w-]+)(?:\.svc(?:\.cluster\.local\.?)?)?)?$/;
const ipv4Address = /^[\d.]+$/;
const ingressPorts = [80, 443];

async function internalName(reader: ClusterReader, service: Service, exchange: Exchange): Promise<Analysis> {
  const object = keyOf(service);
  const backends = await selectedPods(reader, service);
  const pods = (await reader.list<Pod>('Pod', object.namespace)).filter((pod) => isReady(pod) && !pod.spec.hostNetwork);
  const client = (pods.find((pod) => !backends.includes(pod)) ?? pods[0])?.metadata.name;
  const evidence = [outcomeRecord(exchange)];
  return explainedBy(requestCauses.serviceNameOutsideCluster({ object, url: exchange.url, client, evidence }), object);
}

export async function unresolved(reader: ClusterReader, exchange: Exchange, home: string): Promise<Analysis> {
  const { address } = exchange.target;
  const { name, namespace } = serviceDnsName.exec(address)?.groups ?? {};
  const services = await reader.list<Service>('Service');
  const sameName = services.filter(({ metadata }) => metadata.name === name);
  let service = sameName.find(({ metadata }) => metadata.namespace === (namespace ?? home));
  if (!namespace) service ??= sameName[0];
  if (service) return internalName(reader, service, exchange);

  if (name && (!namespace || address.includes('.svc'))) {
    const otherNames = services.map(({ metadata }) => metadata.name).filter((each) => each !== name);
    const inScope = services.filter(({ metadata }) => !namespace || metadata.namespace === namespace);
    const missing = requestCauses.unknownServiceOutsideCluster({
      object: { kind: 'Service', namespace, name },
      similar: closestMatch(name, otherNames),
      evidence: [objectList('Services', namespace, inScope)],
    });
    return explainedBy(missing);
  }

  const hosts = [...new Set(exchange.knownHosts)];
  const served = `Hosts of Ingresses and routes: ${formatList(hosts) || 'none'}`;
  const evidence = [record(undefined, served, 'kubectl get ingresses -A')];
  return explainedBy(requestCauses.hostNotServed({ host: address, similar: closestMatch(address, hosts), evidence }));
}

/** Looks for a NetworkPolicy that explains why a connection to these pods timed out. */
export async function isolated(reader: ClusterReader, pods: readonly Pod[]): Promise<Analysis | undefined> {
  const policy = (await reader.list<NetworkPolicy>('NetworkPolicy')).find(
    (each) => limits(each, 'Ingress') && pods.some((pod) => selects(each, pod)),
  );
  if (!policy) return undefined;
  // Traffic from a pod's own node is always allowed, and a rule may allow the node's address.
  const location = locatedAt(field(policy, 'spec.ingress', policy.spec.ingress));
  const limited = requestCauses.policyMayBlockTerminal({ ...location, basis: 'inferred' });
  return { sentence: 'No response arrived in time.', findings: [limited], about: keyOf(policy) };
}

/** For a connection to an Ingress's port, while that Ingress has no address. */
async function unservedIngress(reader: ClusterReader, exchange: Exchange): Promise<Analysis | undefined> {
  const { port } = exchange.target;
  const host = hostOf(exchange);
  const ingresses = await reader.list<Ingress>('Ingress');
  const ingress = ingresses.find(({ spec }) => spec.rules?.some((rule) => rule.host === host)) ?? ingresses[0];
  if (!ingress || !ingressPorts.includes(port) || ingress.status?.loadBalancer?.ingress?.length) return undefined;

  const about = keyOf(ingress);
  const why = await examine(reader, about, { warnings: false });
  const location = locatedAt(field(ingress, 'status.loadBalancer.ingress', undefined));
  const unserved = requestCauses.ingressPortNotOpen({ ...location, port });
  // A fault of its backend does not refuse connections.
  if (why && !why.inBackend && causeIn(why)) return continuedBy(unserved, await asCause(reader, about, why));
  return explainedBy(unserved, about);
}

/** Explains a connection that reached no Service or pod. */
export async function noListener(reader: ClusterReader, exchange: Exchange, home: string): Promise<Analysis> {
  const { address, port } = exchange.target;
  const all = await reader.list<Service>('Service');
  const isAtHome = ({ metadata }: Service) => metadata.namespace === home;
  const services = [...all.filter(isAtHome), ...all.filter((service) => !isAtHome(service))];
  const nodes = await reader.list<Node>('Node');
  const onNode = nodes.some(({ status }) => status?.addresses?.some((each) => each.address === address));
  const addressed = services.find(
    ({ spec, status }) =>
      spec.clusterIP === address ||
      spec.externalIPs?.includes(address) ||
      (!onNode && status?.loadBalancer?.ingress?.some(({ ip }) => ip === address)),
  );
  if (addressed) return explainedBy(missingPort(addressed, port), keyOf(addressed));

  const unserved = await unservedIngress(reader, exchange);
  if (unserved) return unserved;

  const isLocal = isLoopback(address) || address === '0.0.0.0';
  if (isLocal || onNode) return unexposedPort(exchange, services, isLocal);
  const isIp = ipv4Address.test(address);
  const evidence = [outcomeRecord(exchange)];
  return explainedBy(requestCauses.terminalDialledUnusedAddress({ address, port, isIp, evidence }));
}

/** For a port of localhost or of a node. A Service may use it inside the cluster. */
function unexposedPort(exchange: Exchange, services: Service[], isLocal: boolean): Analysis {
  const { port } = exchange.target;
  const own = services.filter(({ metadata }) => metadata.name !== 'kubernetes' && metadata.namespace !== 'kube-system');
  const used = own
    .flatMap((service) => (service.spec.ports ?? []).map((each) => ({ service, ...each })))
    .sort((a, b) => (b.nodePort ?? 0) - (a.nodePort ?? 0))
    .find((each) => each.port === port || each.targetPort === port);
  if (!used) return explainedBy(requestCauses.portNotExposed({ port, isLocal, evidence: [outcomeRecord(exchange)] }));

  const { service, nodePort } = used;
  const url = Object.assign(new URL(exchange.url), { port: nodePort });
  const host = hostOf(exchange);
  const header = host === url.hostname ? '' : ` -H ${shellQuote(`Host: ${host}`)}`;
  const internal = requestCauses.portOnlyInsideCluster({
    ...locatedAt(portsField(service)),
    port,
    isLocal,
    nodePort,
    servicePort: used.port,
    retry: `why ${shellQuote(url.href)}${header}`,
  });
  return explainedBy(internal, internal.object);
}
