// The rules for a Service's name, selector and endpoints.

import { attempt } from '../../../base/lib/errors.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import type { EndpointSlice, Endpoints, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { isIp } from '../../../kubernetes/api/names.ts';
import { patchOf } from '../../causes/edit.ts';
import { find, keyOf } from '../../cluster-reader.ts';
import { namespaceFlag } from '../../explanation.ts';
import { field, record } from '../../observation.ts';
import type { Rule } from '../../rules/rule.ts';
import { portsOf } from './listeners.ts';
import { defectIn, readyField, selectorField, unreadySince } from './observations.ts';
import { serviceCauses } from './service-causes.ts';
import { checkTargetPort, containerPortsField, defectInPort, samplePods } from './service-ports.ts';
import { selectorMismatch } from './service-selector.ts';

export interface ServiceEndpoints {
  service: Service;
  /** Those that it selects. */
  pods: readonly Pod[];
  slices: readonly EndpointSlice[];
  /** The number of ready endpoints in the slices. */
  ready: number;
}

export const hasSelector = ({ spec }: Service): boolean => Object.keys(spec.selector ?? {}).length > 0;

function slicesRecord({ service, ready }: ServiceEndpoints) {
  const { name, namespace } = service.metadata;
  const command = `kubectl get endpointslices${namespaceFlag(namespace)} -l kubernetes.io/service-name=${name}`;
  return record(service, `Its EndpointSlices list ${pluralize(ready, 'ready endpoint')}.`, command);
}

export const unusableExternalName: Rule<Service> = async (reader, service) => {
  const name = service.spec.externalName ?? '';
  const place = { ...defectIn(service, field(service, 'spec.externalName', name)), value: name };
  if (isIp(name)) return serviceCauses.externalNameIsAddress(place);
  const full = (await reader.list('Service'))
    .map(({ metadata }) => `${metadata.name}.${metadata.namespace}.svc.cluster.local`)
    .find((each) => each.startsWith(`${name}.`));
  if (!full) return undefined;
  const edit = patchOf(place.object, { spec: { externalName: full } });
  return serviceCauses.externalNameUnqualified({ ...place, full, edit });
};

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** The endpoints controller overwrites the addresses of an applied Endpoints object, but keeps its annotations. */
const replacedEndpoints: Rule<ServiceEndpoints> = async (reader, { service, pods }) => {
  if (!hasSelector(service)) return undefined;
  const endpoints = await find(reader, { ...keyOf(service), kind: 'Endpoints' });
  const applied = endpoints?.metadata.annotations?.[lastApplied];
  if (!endpoints || !applied) return undefined;
  const ips = attempt(() =>
    (JSON.parse(applied) as Endpoints).subsets?.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip)),
  );
  if (!ips?.length || pods.some(({ status }) => ips.includes(status?.podIP ?? ''))) return undefined;
  // A Service that works may have moved from manual endpoints to pods on purpose.
  const serving = pods.filter(isReady);
  const ports = serving.length > 0 ? (service.spec.ports ?? []) : [];
  const checks = await Promise.all(ports.map((port) => checkTargetPort(reader, service, port, serving)));
  if (checks.some(({ state }) => state === 'ok')) return undefined;
  const annotation = field(endpoints, `metadata.annotations[${lastApplied}]`, applied.trim());
  return serviceCauses.serviceReplacedEndpoints({
    ...defectIn(service, selectorField(service), annotation),
    selector: service.spec.selector ?? {},
    applied: ips,
    pods: pods.map(({ metadata }) => metadata.name),
  });
};

const selectsNoPod: Rule<ServiceEndpoints> = (reader, { service, pods }) =>
  hasSelector(service) && pods.length === 0 ? selectorMismatch(reader, service) : undefined;

const unknownPortName: Rule<ServiceEndpoints> = (_, { service, pods }) => {
  if (pods.length === 0) return undefined;
  const declared = pods.flatMap(portsOf);
  const isUnknown = (name: unknown) =>
    typeof name === 'string' && /\D/.test(name) && !declared.some((each) => each.name === name);
  const evidence = samplePods(pods).map(containerPortsField);
  return service.spec.ports
    ?.filter(({ targetPort }) => isUnknown(targetPort))
    .map((port) =>
      serviceCauses.targetPortNameUnknown({ ...defectInPort(service, port.port, ...evidence), port, declared }),
    );
};

const lacksReadyEndpoint: Rule<ServiceEndpoints> = (_, endpoints) => {
  const { service, pods, ready } = endpoints;
  if (ready > 0) return undefined;
  if (!hasSelector(service)) {
    return serviceCauses.serviceHasNoEndpoints(defectIn(service, selectorField(service), slicesRecord(endpoints)));
  }
  const object = keyOf(service);
  if (pods.some(isReady)) {
    return serviceCauses.serviceEndpointsLag({ object, evidence: [slicesRecord(endpoints)], transient: true });
  }
  const [first] = pods;
  if (!first) return undefined;
  return serviceCauses.serviceHasNoReadyPod({
    object,
    evidence: [readyField(first)],
    since: unreadySince(pods),
    pod: keyOf({ ...first, kind: 'Pod' }),
    total: pods.length,
  });
};

const unmatchedEndpointPort: Rule<ServiceEndpoints> = (_, { service, slices, ready }) => {
  if (hasSelector(service) || ready === 0 || service.spec.clusterIP === 'None') return undefined;
  const names = slices.flatMap(({ ports }) => ports ?? []).map(({ name }) => name ?? '');
  const evidence = slices.map((slice) => field(slice, 'ports', slice.ports));
  return service.spec.ports
    ?.filter(({ name = '' }) => !names.includes(name))
    .map((port) => serviceCauses.endpointPortNameDiffers({ ...defectInPort(service, port.port, ...evidence), port }));
};

export const endpointRules = [
  replacedEndpoints,
  selectsNoPod,
  unknownPortName,
  lacksReadyEndpoint,
  unmatchedEndpointPort,
];

export const untranslatedPort: Rule<Service> = (_, service) => {
  const { ports = [], clusterIP } = service.spec;
  const port = ports.find((each) => typeof each.targetPort === 'number' && each.targetPort !== each.port);
  if (clusterIP !== 'None' || !port) return undefined;
  const place = defectInPort(service, port.port, field(service, 'spec.clusterIP', clusterIP));
  return serviceCauses.headlessPortUntranslated({ ...place, port });
};

/** Why the EXTERNAL-IP of a LoadBalancer is <pending>. */
export const pendingAddress: Rule<Service> = (_, service) => {
  const { type, loadBalancerClass: className, loadBalancerIP: ip } = service.spec;
  if (type !== 'LoadBalancer' || service.status?.loadBalancer?.ingress?.length) return undefined;
  const place = defectIn(service, field(service, 'status.loadBalancer.ingress', undefined));
  return serviceCauses.loadBalancerPending({ ...place, className, ip });
};
