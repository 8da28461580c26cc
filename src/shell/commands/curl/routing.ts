// Routes a URL to the API server, a Service, a node port, a pod, a container, an Ingress, an add-on's host, a forwarded
// port or the internet. Workloads are reached through a node's network or, on hollow nodes, the API server's proxy.

import { loadModule } from '../../../base/env/load-module.ts';
import { wildcardDnsAddress } from '../../../base/lib/wildcard-dns.ts';
import type { ClusterConfig } from '../../../cluster/config/config.ts';
import { advertiseAddress } from '../../../cluster/config/pki.ts';
import { afterTlsPort } from '../../../kubernetes/api/endpoints/visitor.ts';
import type { EndpointSlice, Ingress, Node, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { isEmulatedNode, isHollowNode } from '../../../kubernetes/api/helpers/emulated-node.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { serviceOnLocalhost } from '../../../kubernetes/api/localhost-service.ts';
import { containsCidr } from '../../../kubernetes/api/util/ip.ts';
import type { ContainerPort, LocalPort } from '../../../tools/kubectl/io.ts';
import { hostPublishers, ingressController } from '../../addons/registry.ts';
import { CurlError, connectFailure, emptyReply, resetFailure, resolveFailure } from './errors.ts';
import { findIngressBackend, matchesRuleHost } from './ingress-rules.ts';
import { Lookups } from './lookups.ts';
import { dialFrom, mayHaveContainers, nodeAt, nodesOf, waitForKubeProxy } from './node-network.ts';
import { portOf } from './overrides.ts';
import { findHost, type List, listerOf, publishedHosts } from './published-hosts.ts';
import { publishedPorts } from './published-ports.ts';
import type { Peer, Route, RoutingContext } from './route.ts';
import { routeUnservedHost } from './unserved-host.ts';

const exitCodes = { httpError: 22, timeout: 28 };
const apiServerName = /^(kubernetes(\.default(\.svc(\.cluster\.local)?)?)?|kube-apiserver)$/;
const privateAddress = /^(10\.|172\.(1[6-9]|2\d|3[01])\.|192\.168\.)/;

export const isLoopback = (host: string): boolean => /^(localhost\.?|127\.\d+\.\d+\.\d+|::1|0\.0\.0\.0)$/.test(host);

export const isNodePort = (port: number): boolean => port >= 30_000 && port <= 32_767;

/** What `kubectl port-forward`, `kubectl proxy` or `docker run -p` holds open at an address. */
export function openedAt(host: string, port: number, io: RoutingContext): LocalPort | undefined {
  const opened = io.ports?.get(port);
  if (isLoopback(host)) return opened;
  const node = nodeAt(host, io);
  if (!node || opened?.kind !== 'pod') return undefined;
  const listensOnNode = opened.addresses?.some((each) => ['0.0.0.0', '::', node.ip].includes(each));
  return listensOnNode ? opened : undefined;
}

const refused = (host: string, port: number): Route => ({ problem: connectFailure(`${host} port ${port}`) });

const toContainer = (container: ContainerPort, name: string, failure: CurlError): Route => ({
  name,
  container,
  connect: (signal) => container.connect(signal).catch(() => Promise.reject(failure)),
});

const withoutAddress = (
  host: string,
  kind: string,
  { name, namespace }: { name: string; namespace?: string },
): Route => ({
  problem: resolveFailure(
    host,
    `The ${kind} ${name} has no address yet. To find the cause: why ${kind.toLowerCase()}/${name} -n ${namespace}`,
  ),
  peer: { kind, namespace, name },
});

/** Only our own API server's proxy carries raw connections and the Host header. */
const isOwnNode = (node: Node) => isEmulatedNode(node) || isHollowNode(node);

const controllerLabels = { 'app.kubernetes.io/name': ingressController, 'app.kubernetes.io/component': 'controller' };
const isController = (labels: Record<string, string> = {}) =>
  Object.entries(controllerLabels).every(([key, value]) => labels[key] === value);
/** An Ingress has its address as soon as nginx routes it, which may be before the pod's first probe. */
const isRunning = ({ metadata, status }: Pod) => status?.phase === 'Running' && !metadata.deletionTimestamp;

/** The terminal is an external client: with externalTrafficPolicy: Local, a node without an endpoint drops it. */
async function droppedAt(node: Node, { metadata }: Service, list: List): Promise<Route | undefined> {
  const selector = encodeURIComponent(`kubernetes.io/service-name=${metadata.name}`);
  const slices = await list<EndpointSlice>(
    `/apis/discovery.k8s.io/v1/namespaces/${metadata.namespace}/endpointslices?labelSelector=${selector}`,
  );
  const ready = slices.flatMap(({ endpoints }) => endpoints ?? []).filter((each) => each.conditions?.ready !== false);
  const serving = new Set(ready.flatMap(({ nodeName }) => nodeName ?? []));
  if (serving.size === 0 || serving.has(node.metadata.name)) return undefined;
  const advice = `With externalTrafficPolicy: Local a node responds only if it runs a pod of ${metadata.name}: ${[...serving].join(', ')}.`;
  return { problem: new CurlError(exitCodes.timeout, 'Connection timed out', { reason: 'no-local-endpoint', advice }) };
}

/** Finds the route to a URL. `host` is the Host header, where it differs from the address. */
export async function routeTo(url: URL, host: string, io: RoutingContext): Promise<Route> {
  const route = await routeInCluster(url, host, io);
  const { address, port } = targetOf(url);
  if (!('problem' in route) || !isLoopback(address) || openedAt(address, port, io)) return route;
  // As on the computer's own localhost, a port that Docker nodes publish leads to its Service.
  const published = (await publishedPorts(io)).find(({ localPort }) => localPort === port);
  if (!published) return route;
  const forwardedTo = { ip: published.ip, port: published.containerPort ?? published.port };
  const forwarded = Object.assign(new URL(url), { hostname: forwardedTo.ip, port: forwardedTo.port });
  return { ...(await routeInCluster(forwarded, host, io)), forwardedTo };
}

function targetOf(url: URL): { name: string; address: string; port: number } {
  const name = url.hostname.replace(/^\[|\]$/g, '');
  return { name, address: wildcardDnsAddress(name) ?? name, port: Number(portOf(url)) };
}

/** Unlike a Linux node, a Docker node can reach the user's own network, to which the page must not connect. */
function mayDialUnlisted(address: string, { cluster }: RoutingContext): boolean {
  if (!cluster || !hasDockerNodes(cluster.config)) return true;
  const { podSubnet, serviceSubnet } = cluster.config.networking;
  return [podSubnet, serviceSubnet].some((subnet) => containsCidr(subnet, `${address}/32`));
}

/** As on a Linux host, the terminal reaches the containers on Docker's bridges. */
async function findContainer(address: string, port: number, io: RoutingContext): Promise<ContainerPort | undefined> {
  if (address.startsWith('10.') || !mayHaveContainers(io)) return undefined;
  const { containerPortAt } = await loadModule(() => import('../../../tools/docker/container-ports.ts'));
  return containerPortAt(io, address, port);
}

const hasDockerNodes = ({ nodes }: ClusterConfig) => nodes.some(({ runtime }) => runtime === 'docker');

async function routeInCluster(url: URL, host: string, io: RoutingContext): Promise<Route> {
  const { name, address, port } = targetOf(url);
  const pathAndQuery = url.pathname + url.search;
  // In a proxy path, http is the default and has no prefix.
  const scheme = url.protocol === 'https:' ? 'https:' : '';
  const api = { path: pathAndQuery, direct: true, name: `${name} port ${port}` };
  const isInKubeconfig = io.config.value.clusters.some(
    ({ server }) => URL.canParse(server) && new URL(server).host === url.host,
  );
  const isAdvertised = io.cluster && address === advertiseAddress.address && port === advertiseAddress.port;
  if (isInKubeconfig || isAdvertised || apiServerName.test(name)) return api;

  const local = isLoopback(address);
  const opened = openedAt(address, port, io);
  // docker-proxy accepts the connection before it finds that the container does not.
  if (opened?.kind === 'container') return toContainer(opened, api.name, resetFailure());
  if (opened?.kind === 'api') return { ...api, proxied: opened.credentials ?? {} };
  if ((await opened?.accept?.()) === false) return { problem: emptyReply() };

  const networked = nodesOf(io).filter(({ kind }) => kind !== 'hollow');
  const lookups = io.cluster && networked.length > 0 ? new Lookups(io, io.cluster) : undefined;
  const list = lookups?.list ?? listerOf(io);
  const [services, nodes, ingresses] = await Promise.all([
    opened ? [] : list<Service>('/api/v1/services'),
    opened && !scheme ? [] : list<Node>('/api/v1/nodes'),
    opened ? [] : list<Ingress>('/apis/networking.k8s.io/v1/ingresses'),
  ]);
  // A Docker node's Node object looks like that of a real cluster, so the configuration decides.
  const onDocker = io.cluster !== undefined && hasDockerNodes(io.cluster.config);
  const isOwnCluster = onDocker || nodes.some(isOwnNode);

  const proxy = (
    kind: 'services' | 'pods',
    namespace: string,
    target: string,
    to: number | string,
    tlsPort = to,
  ): Route => {
    const pathTo = (at: number | string) => {
      const schemePrefix = at === tlsPort ? scheme : '';
      return `/api/v1/namespaces/${namespace}/${kind}/${schemePrefix}${target}:${at}/proxy${pathAndQuery}`;
    };
    const route = { path: pathTo(to), name: api.name };
    return scheme && isOwnCluster ? { ...route, tlsPath: pathTo(tlsPort) } : route;
  };
  if (opened) {
    const { namespace, pod, port: to } = opened;
    const peer = { kind: 'Pod', namespace, name: pod, port: to, via: 'port-forward' } as const;
    return { ...proxy('pods', namespace, pod, to), peer };
  }

  const isIp = /^\d+\.\d+\.\d+\.\d+$/.test(address);
  const node = nodes.find(
    ({ metadata, status }) => metadata.name === name || status?.addresses?.some((each) => each.address === address),
  );
  const machine = nodeAt(address, io);
  const onNode = local || node !== undefined || machine !== undefined;
  const inSandbox = onDocker || nodes.some(isEmulatedNode);

  /** The node that makes the connection: the one that curl runs on, else the target's own, else a healthy one. */
  const entryFor = (target?: string) => {
    if (io.node?.kind === 'linux') return io.node;
    if (target) return networked.find((each) => each.name === target);
    const reachable = networked.filter((each) => !each.unreachable());
    const ready = nodes.filter(isReady).map(({ metadata }) => metadata.name);
    return reachable.find((each) => ready.includes(each.name)) ?? reachable[0];
  };

  /** Without `ip`, connects to the node that the URL names, or for localhost to any node. */
  const throughNode = async (ip?: string): Promise<Route | undefined> => {
    const entry = entryFor(ip ? undefined : machine?.name);
    if (!entry) return undefined;
    await waitForKubeProxy(entry, io);
    return { name: api.name, connect: dialFrom(entry, ip ?? (machine ?? entry).ip, port, api.name) };
  };

  const toPod = ({ metadata, spec, status }: Pod, via: 'podIP' | 'ingress', to: number, tlsPort = to): Route => {
    const peer: Peer = { kind: 'Pod', namespace: metadata.namespace, name: metadata.name, via };
    if (via === 'podIP') peer.port = port;
    const entry = entryFor(spec?.nodeName);
    const ip = status?.podIP;
    if (!entry || !ip) return { ...proxy('pods', metadata.namespace ?? 'default', metadata.name, to, tlsPort), peer };
    const dial = (at: number) => dialFrom(entry, ip, at, api.name);
    const connectPlain = scheme && to !== tlsPort ? dial(to) : undefined;
    return { name: api.name, connect: dial(scheme ? tlsPort : to), connectPlain, peer };
  };

  const toController = async (): Promise<Route> => {
    // Lookups use the page's watch, which exists only for the list of all pods.
    const selector = lookups ? '' : `?labelSelector=app.kubernetes.io%2Fname%3D${ingressController}`;
    const pod = (await list<Pod>(`/api/v1/pods${selector}`)).find(
      (each) => isController(each.metadata.labels) && isRunning(each),
    );
    if (!pod) return refused(name, port);
    const plainPort = scheme ? afterTlsPort : 80;
    const tlsPort = 443;
    return toPod(pod, 'ingress', plainPort, tlsPort);
  };

  const toService = async (at: string): Promise<Route | undefined> => {
    for (const service of services) {
      const { spec, status, metadata } = service;
      const namespace = metadata.namespace ?? 'default';
      const isLoadBalancerAddress = status?.loadBalancer?.ingress?.some(
        (each) => each.ip === at || each.hostname === at,
      );
      const hasAddress = spec?.clusterIP === at || spec?.externalIPs?.includes(at) || isLoadBalancerAddress;
      const found = spec?.ports?.find(
        (each) => (hasAddress && each.port === port) || (onNode && each.nodePort === port),
      );
      if (!found) continue;
      if (metadata.name === 'kubernetes' && namespace === 'default') return api;
      if (node && spec?.externalTrafficPolicy === 'Local') {
        const dropped = await droppedAt(node, service, list);
        if (dropped) return dropped;
      }
      if (inSandbox && isController(spec?.selector) && found.port === 443 && scheme) return toController();
      const ip = /^[\d.]+$/.test(at) ? at : spec?.clusterIP;
      const isServicePort = hasAddress && found.port === port;
      const route = await throughNode(isServicePort ? ip : undefined);
      const addressType = spec?.clusterIP === address ? 'clusterIP' : 'loadBalancer';
      const via = isServicePort ? addressType : 'nodePort';
      const peer = { kind: 'Service', namespace, name: metadata.name, port: found.port, via } as const;
      return { ...(route ?? proxy('services', namespace, metadata.name, found.name ?? found.port)), peer };
    }
    return undefined;
  };

  const localService = local ? serviceOnLocalhost(services, port) : undefined;
  const byAddress = await toService(localService?.spec?.clusterIP || address);
  if (byAddress) return byAddress;

  const admitted = ingresses.filter((each) => (each.status?.loadBalancer?.ingress ?? []).length > 0);
  const atIngress = admitted.some((each) =>
    each.status?.loadBalancer?.ingress?.some((at) => at.ip === address || at.hostname === name),
  );
  const ingressesForName = ingresses.filter((each) =>
    each.spec?.rules?.some((rule) => matchesRuleHost(rule.host ?? '', name)),
  );
  const isAdmittedName = ingressesForName.some((each) => admitted.includes(each));
  const isWebPort = port === 80 || port === 443;
  // As with kind's port mappings, localhost leads to whichever proxy serves the Host header.
  const virtualHost = local ? host.toLowerCase().replace(/:\d+$/, '') : name;
  const isIngressHost = admitted.some((each) =>
    each.spec?.rules?.some((rule) => matchesRuleHost(rule.host ?? '', virtualHost)),
  );
  const mayBeAddonHost = local || !(isIp || onNode);
  if (isOwnCluster && mayBeAddonHost && !(isIngressHost && isWebPort)) {
    const published = findHost(await publishedHosts(list, services), virtualHost, port);
    if (published && !published.listener && !local)
      return withoutAddress(name, published.source.kind, published.source);
    const isDefaultProxy = (service: Service) => hostPublishers.some((each) => each.isDefault && each.isProxy(service));
    const fallback = local && wildcardDnsAddress(virtualHost) ? services.find(isDefaultProxy) : undefined;
    const at = published?.listener?.address ?? fallback?.spec?.clusterIP;
    if (at) return (await toService(at)) ?? refused(name, port);
  }

  if (isWebPort && (atIngress || isAdmittedName || (onNode && admitted.length > 0))) {
    if (inSandbox) return toController();
    const found = findIngressBackend(admitted, host.replace(/:\d+$/, ''), url.pathname);
    if (!found?.service) return { problem: new CurlError(exitCodes.httpError, '404'), isUnmatched: true };
    const to = found.service.port?.name ?? found.service.port?.number ?? 80;
    return {
      path: `/api/v1/namespaces/${found.ingress.metadata.namespace ?? 'default'}/services/${found.service.name}:${to}/proxy${pathAndQuery}`,
      peer: { kind: 'Service', namespace: found.ingress.metadata.namespace, name: found.service.name, via: 'backend' },
      name: `${name} port ${port}`,
    };
  }
  const [unadmitted] = ingressesForName;
  if (unadmitted && !isAdmittedName) return withoutAddress(name, 'Ingress', unadmitted.metadata);

  // A hostPort, or a Service that the lists lack because the API server is down.
  if (onNode) {
    const route = machine || isNodePort(port) ? await throughNode() : undefined;
    return route ?? { ...refused(name, port), ...(local && { unusedPort: port }) };
  }
  if (isIp) {
    const pod = (await list<Pod>('/api/v1/pods')).find(
      (each) => each.status?.podIP === address && !each.spec.hostNetwork,
    );
    if (pod) return toPod(pod, 'podIP', port);
    if (privateAddress.test(address)) {
      const container = await findContainer(address, port, io);
      if (container) return toContainer(container, api.name, connectFailure(api.name));
      const route = lookups?.hasFailed && mayDialUnlisted(address, io) ? await throughNode(address) : undefined;
      return route ?? refused(name, port);
    }
  }
  return routeUnservedHost(url, name, isIp, services);
}
