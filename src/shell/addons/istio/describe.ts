// `istioctl x describe`: the Services, routes and policies that affect a pod or a Service.

import { boundHosts } from '../../../addons/istio/api/gateways.ts';
import {
  type DestinationRule,
  type HttpMatchRequest,
  hasLabels,
  proxyTypeOf,
  resolveGateway,
  resolveHost,
  serviceHostname,
  servicePortProtocol,
  type VirtualService,
  workloadOf,
} from '../../../addons/istio/api/index.ts';
import { securityConfigFor } from '../../../addons/istio/api/security/select.ts';
import { bool } from '../../../base/command/flags.ts';
import { destinationFaults, destinationsOf, virtualServiceFor } from '../../../explain/addons/istio/destinations.ts';
import { exposedPort, gatewayServices } from '../../../explain/addons/istio/gateways.ts';
import { fullName } from '../../../explain/addons/istio/messages.ts';
import { podsBehind, type Snapshot, selects } from '../../../explain/addons/istio/snapshot.ts';
import { checkTlsModes, portPairs, rulesFor } from '../../../explain/addons/istio/tls.ts';
import { sameKey } from '../../../explain/addons/proxies/recorded.ts';
import { describeCause } from '../../../explain/causes/render.ts';
import { keyOf } from '../../../explain/cluster-reader.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { Command, CommandContext } from '../../../tools/kubectl/cli/command.ts';
import { clusterReader, completeSnapshot, getObject, getPod, proxyId } from './client.ts';
import { printable } from './output.ts';

type Lines = Generator<string>;

const separator = '-'.repeat(20);
const shortName = ({ metadata }: Pick<Pod, 'metadata'>) =>
  metadata.namespace === 'default' ? metadata.name : proxyId(metadata);

function* ruleLines(rule: DestinationRule, matching: string[]): Lines {
  const { host, subsets = [], trafficPolicy } = rule.spec ?? {};
  const others = subsets.map(({ name }) => name).filter((name) => !matching.includes(name));
  yield `DestinationRule: ${shortName(rule)} for "${host}"`;
  if (others.length < subsets.length) {
    yield `   Matching subsets: ${matching}`;
    if (others.length > 0) yield `      (Non-matching subsets ${others})`;
  } else if (others.length > 0) {
    yield `   WARNING POD DOES NOT MATCH ANY SUBSETS.  (Non matching subsets ${others})`;
  }
  const { tls, ...settings } = trafficPolicy ?? {};
  const policies = Object.keys(settings).map((name) => name.replace(/[A-Z]/g, ' $&').toLowerCase());
  if (!trafficPolicy) yield '   No Traffic Policy';
  if (tls) yield `   Traffic Policy TLS Mode: ${tls.mode ?? 'DISABLE'}`;
  if (policies.length > 0) yield `   Policies: ${policies.join('/')}`;
}

function formatUri(uri: HttpMatchRequest['uri']): string | undefined {
  if (uri?.exact !== undefined) return uri.exact;
  if (uri?.prefix) return `${uri.prefix}*`;
  return uri?.regex ? `regex ${uri.regex}` : undefined;
}

function formatMatch({ uri, name: _, ...others }: HttpMatchRequest): string {
  const parts = Object.entries(others).map(([field, value]) => `${field}=${JSON.stringify(value)}`);
  const path = formatUri(uri);
  if (path) parts.unshift(path);
  return parts.join(' ');
}

function* routeLines(snapshot: Snapshot, routes: VirtualService, service: Service, subsets: string[]): Lines {
  yield `VirtualService: ${shortName(routes)}`;
  for (const protocol of ['http', 'tls', 'tcp'] as const) {
    const rules = routes.spec?.[protocol] ?? [];
    const all = rules.flatMap(({ route = [], match }) =>
      route.map(({ destination, weight }) => ({ ...destination, weight, match })),
    );
    const reaching = all.filter(
      ({ host, subset }) =>
        resolveHost(host, routes) === serviceHostname(service) && (!subset || subsets.includes(subset)),
    );
    for (const { host, subset, weight, match } of reaching) {
      let line = `   Route to host "${host}"`;
      if (subset) line += ` subset "${subset}"`;
      if (weight !== undefined) line += ` with weight ${weight}%`;
      yield line;
      if (match?.length) yield `      Match: ${match.map(formatMatch).join(', ')}`;
    }
    if (rules.length > 0 && reaching.length === 0) {
      yield `   WARNING: No destinations match pod subsets (checked ${rules.length} ${protocol.toUpperCase()} routes)`;
    } else if (reaching.length < all.length) {
      yield `   ${all.length - reaching.length} additional destination(s) that will not reach this pod`;
    }
  }
  for (const { fault } of routes.spec?.http ?? []) {
    if (fault) yield `   Fault injection ${JSON.stringify(fault)}`;
  }
  for (const destination of destinationsOf(routes)) {
    for (const fault of destinationFaults(snapshot, routes, destination)) {
      yield `   WARNING: ${describeCause(fault).text}`;
    }
  }
}

function* gatewayUrls(snapshot: Snapshot, routes: VirtualService): Lines {
  for (const gateway of snapshot.gateways) {
    const [service] = gatewayServices(snapshot, gateway);
    const isBound = routes.spec?.gateways?.some((each) => resolveGateway(each, routes) === fullName(gateway));
    if (!service || !isBound) continue;
    const ip = service.status?.loadBalancer?.ingress?.[0]?.ip ?? service.spec.clusterIP;
    for (const server of gateway.spec?.servers ?? []) {
      const port = exposedPort(service, server)?.port;
      if (!port || boundHosts(gateway, server, routes).length === 0) continue;
      const scheme = server.port.protocol?.toLowerCase();
      const portSuffix = port === 80 || port === 443 ? '' : `:${port}`;
      yield `${scheme}://${ip}${portSuffix}`;
    }
  }
}

function* serviceLines(snapshot: Snapshot, service: Service, pods: [Pod, ...Pod[]]): Lines {
  yield `Service: ${shortName(service)}`;
  for (const { servicePort, port } of portPairs(service, pods[0])) {
    const protocol = servicePortProtocol(servicePort);
    const protocolName = protocol === 'auto' ? 'auto-detect' : protocol.toUpperCase();
    yield `   Port: ${servicePort.name ?? ''} ${servicePort.port}/${protocolName} targets pod port ${port}`;
  }

  const client = workloadOf(pods[0]);
  const rules = rulesFor(snapshot, service, client);
  const subsets = rules
    .flatMap(({ spec }) => spec?.subsets ?? [])
    .filter(({ labels }) => pods.some(({ metadata }) => hasLabels(metadata.labels, labels)))
    .map(({ name }) => name);
  for (const rule of rules) {
    yield* ruleLines(rule, subsets);
    for (const conflict of checkTlsModes({ ...snapshot, services: [service], pods })) {
      if (sameKey(conflict.object, keyOf(rule))) yield `   WARNING: ${describeCause(conflict).text}`;
    }
  }

  const routes = virtualServiceFor(snapshot, service, client.namespace);
  if (routes) yield* routeLines(snapshot, routes, service, subsets);
  for (const each of snapshot.virtualServices) {
    const urls = [...gatewayUrls(snapshot, each)];
    if (urls.length === 0) continue;
    if (!destinationsOf(each).some(({ hostname }) => hostname === serviceHostname(service))) continue;
    yield separator;
    for (const url of urls) yield `Exposed on Ingress Gateway ${url}`;
    yield* routeLines(snapshot, each, service, subsets);
  }
}

function* securityLines(snapshot: Snapshot, pod: Pod): Lines {
  const { mtls, portMtls, authorization, jwtProviders } = securityConfigFor(snapshot, workloadOf(pod));
  yield separator;
  const policies = authorization.flatMap(({ source, rules }) => {
    const id = `ns[${source.namespace}]-policy[${source.name}]`;
    return rules.length > 0 ? rules.map((_, index) => `${id}-rule[${index}]`) : id;
  });
  if (policies.length > 0) yield `RBAC policies: ${policies.join(', ')}`;
  yield* ['Effective PeerAuthentication:', `   Workload mTLS mode: ${mtls.mode}`];
  const ports = Object.entries(portMtls).map(([port, { mode }]) => `      ${port}: ${mode}`);
  if (ports.length > 0) yield* ['   Port Level mTLS mode:', ...ports];
  for (const settings of [[mtls, ...Object.values(portMtls)], jwtProviders]) {
    const sources = settings.flatMap(({ source }) => source ?? []);
    if (!sources[0]) continue;
    const names = [...new Set(sources.map(proxyId))];
    yield `Applied ${sources[0].kind}:`;
    yield `   ${names.join(', ')}`;
  }
}

function* describePod(snapshot: Snapshot, pod: Pod, ignoreUnmeshed: boolean): Lines {
  const { spec, status } = pod;
  const ports = [...spec.containers, ...(spec.initContainers ?? [])].flatMap(({ name, ports = [] }) =>
    ports.map(({ containerPort }) => `${containerPort} (${name})`),
  );
  yield `Pod: ${shortName(pod)}`;
  if (proxyTypeOf(pod)) yield '   Pod Revision: default';
  yield ports.length > 0 ? `   Pod Ports: ${ports.join(', ')}` : '   Pod does not expose ports';
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  for (const { name, ready } of statuses) {
    if (!ready) yield `WARNING: Pod ${shortName(pod)} Container ${name} NOT READY`;
  }
  if (!proxyTypeOf(pod) && !ignoreUnmeshed) yield `WARNING: ${shortName(pod)} is not part of mesh; no Istio sidecar`;
  const services = snapshot.services.filter((service) => selects(service, pod.metadata));
  if (services.length === 0) yield `Warning: No Kubernetes Services select pod ${shortName(pod)}`;
  for (const service of services) yield* [separator, ...serviceLines(snapshot, service, [pod])];
  if (proxyTypeOf(pod)) yield* securityLines(snapshot, pod);
}

function* describeService(snapshot: Snapshot, service: Service, ignoreUnmeshed: boolean): Lines {
  const pods = podsBehind(snapshot, service);
  const [first, ...others] = pods.filter((pod) => ignoreUnmeshed || proxyTypeOf(pod));
  if (!first) {
    const missing = pods.length > 0 ? `Istio pods.  (${pods.length} pods in service)` : 'pods';
    yield `Service "${shortName(service)}" has no ${missing}.`;
    return;
  }
  yield* serviceLines(snapshot, service, [first, ...others]);
  if (proxyTypeOf(first)) yield* securityLines(snapshot, first);
}

const subcommand = <T>(
  kind: string,
  alias: string,
  get: (kube: CommandContext['kube'], target: string) => Promise<T>,
  lines: (snapshot: Snapshot, object: T, ignoreUnmeshed: boolean) => Lines,
): Command => ({
  use: `${kind} NAME[.NAMESPACE]`,
  aliases: [alias],
  short: `Show the mesh configuration that affects a ${kind}`,
  flags: [bool('ignoreUnmeshed', 'Do not warn about pods without a sidecar')],
  async run({ kube, flags, args, usage }) {
    if (args.length !== 1 || !args[0]) throw usage(`expecting ${kind} name`);
    const object = await get(kube, args[0]);
    const snapshot = await completeSnapshot(clusterReader(kube));
    for (const line of lines(snapshot, object, flags.bool('ignoreUnmeshed'))) kube.out(`${printable(line)}\n`);
  },
});

export const describe: Command = {
  use: 'describe',
  aliases: ['des'],
  short: 'Show the mesh configuration that affects a pod or a Service',
  commands: [
    subcommand('pod', 'po', getPod, describePod),
    subcommand(
      'service',
      'svc',
      async (kube, name) => (await getObject(kube, `services/${name}`)).object as unknown as Service,
      describeService,
    ),
  ],
};
