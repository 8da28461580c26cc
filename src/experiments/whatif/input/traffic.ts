// Prepares the tested Services and workloads for network/, and lists what it must take on trust.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { type Port, targetPorts } from '../../../explain/diagnose/network/policy-check.ts';
import type { NetworkPolicy, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { annotate } from '../network/annotations.ts';
import { admitsOnlyOthers, type Network, policyCause, routeAccess } from '../network/policies.ts';
import { mentionsPort, portKey, portState, probedPorts, strayProbes, targetOf } from '../network/ports.ts';
import { forwardedPorts } from '../network/reachability.ts';
import { routesTo } from '../network/routes.ts';
import { type Assumption, keyOf, type NotModelled, type ObjectName } from '../scenario.ts';
import { dependenciesOf } from './dependencies.ts';
import { isRouting, resolveRoutes } from './routes.ts';
import { selectsWorkload } from './services.ts';
import type { Tested, Treatment } from './treatment.ts';
import { hasKind, nameOf, objectKey, ofKind, templateOf } from './workloads.ts';

/** What the learner's cluster shows besides its manifests. */
export interface ObservedTraffic {
  /** Including those of add-ons and operators. */
  services: ObjectName[];
  /** By `keyOf` a workload, and then by "8080/TCP": whether its pods accept connections there. */
  listens: Map<string, Record<string, boolean>>;
}

/** Undefined unless it is a NetworkPolicy, or an object that `prepareTraffic` accounts for. */
export function treatNetworking(object: KubeObject, { workloads }: Tested): Treatment | undefined {
  if (!hasKind(object, 'NetworkPolicy')) return isRouting(object) ? 'omit' : undefined;
  const isNear = workloads.some(({ metadata }) => metadata.namespace === object.metadata.namespace);
  return isNear ? 'create' : { reason: { type: 'networkPolicy' }, blocksVerdict: false };
}

export function podOf(workload: KubeObject): Pod {
  const { metadata, spec } = templateOf(workload);
  return {
    metadata: { ...metadata, name: workload.metadata.name, namespace: workload.metadata.namespace },
    spec,
  } as Pod;
}

/** The values of the ConfigMaps and Secrets that it uses, which the scenario does not keep. */
function configurationOf(workload: KubeObject, objects: readonly KubeObject[]): string[] {
  const used = new Set(dependenciesOf(workload).map(keyOf));
  const sources = objects.filter((each) => hasKind(each, 'ConfigMap', 'Secret') && used.has(objectKey(each)));
  return sources.flatMap((source) => {
    const valuesOf = (field: string) => Object.values(source[field] ?? {}).map(String);
    const data = valuesOf('data');
    const decoded = source.kind === 'Secret' ? data.flatMap((each) => attempt(() => textOfBase64(each)) ?? []) : data;
    return [...decoded, ...valuesOf('stringData')];
  });
}

function configuredPorts(workload: KubeObject, services: readonly Service[], { objects }: Tested) {
  const pod = podOf(workload);
  const texts = configurationOf(workload, objects);
  const ports = [...services.flatMap((service) => targetPorts(pod, service)), ...probedPorts(pod)];
  const isMentioned = ({ port }: Port) => texts.some((text) => mentionsPort(text, port));
  return Object.fromEntries(ports.filter(isMentioned).map((port) => [portKey(port), true]));
}

function assumptionsAbout(workload: KubeObject, service: Service, network: Network): Assumption[] {
  const object = nameOf(workload);
  const pod = podOf(workload);
  const doubtful = forwardedPorts(service).filter((port) => portState(service, port, pod) === 'doubtful');
  const probes = strayProbes(service, pod).filter(({ isClosed }) => !isClosed);
  const ports = [
    ...doubtful.flatMap((port) => targetOf(service, port, pod) ?? []),
    ...probes.map(({ port }) => ({ port, protocol: 'TCP' })),
  ];
  const assumptions = ports.map((port): Assumption => ({ object, type: 'listensOnPort', port: portKey(port) }));
  if (admitsOnlyOthers(network, { service, pod })) assumptions.push({ object, type: 'clientsElsewhere' });
  return assumptions;
}

function doubtfulRoutes(workload: KubeObject, service: Service, network: Network): NotModelled[] {
  return (service.spec.ports ?? []).flatMap((port) => {
    const destination = { service, port, pod: podOf(workload) };
    if (policyCause(network, destination)) return [];
    const reason = { type: 'proxyMayBeDenied', workload: nameOf(workload) } as const;
    return routesTo(service, port)
      .filter((backend) => routeAccess(network, destination, backend) === 'doubtful')
      .map(({ route }) => ({ object: route, reason, blocksVerdict: true }));
  });
}

const distinct = <T>(items: readonly T[]) => [...new Map(items.map((each) => [JSON.stringify(each), each])).values()];

/** Annotates the Services and pod templates, in place. */
export function prepareTraffic(tested: Tested, observed?: ObservedTraffic) {
  const { objects, workloads, services } = tested;
  const routes = resolveRoutes(tested, observed?.services ?? []);
  for (const service of services) annotate(service, 'routes', routes.backends.get(objectKey(service)) ?? []);

  const servicesOf = (workload: KubeObject) =>
    ofKind<Service>(
      services.filter((service) => selectsWorkload(service, workload)),
      'Service',
    );
  for (const workload of workloads) {
    const configured = configuredPorts(workload, servicesOf(workload), tested);
    annotate(templateOf(workload), 'listens', { ...configured, ...observed?.listens.get(objectKey(workload)) });
  }

  const network = {
    networkPolicies: ofKind<NetworkPolicy>(objects, 'NetworkPolicy'),
    services: ofKind<Service>(services, 'Service'),
    pods: workloads.map(podOf),
  };
  const assumptions: Assumption[] = [];
  const notModelled = [...routes.notModelled];
  for (const workload of workloads) {
    for (const service of servicesOf(workload)) {
      assumptions.push(...assumptionsAbout(workload, service, network));
      notModelled.push(...doubtfulRoutes(workload, service, network));
    }
  }
  return { assumptions: distinct(assumptions), notModelled: distinct(notModelled) };
}
