// Why a pod could not resolve one name.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { ranked } from '../../causes/ranking.ts';
import { type ClusterReader, find, hasNoEgress, keyOf } from '../../cluster-reader.ts';
import { code } from '../../explanation.ts';
import type { Observation } from '../../observation.ts';
import { field, record } from '../../observation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { findSimilarName } from '../../similar-objects.ts';
import { dnsCauses } from './dns-causes.ts';
import { createdAt, defectIn, effectOf, objectList } from './observations.ts';
import { missingPodRecord } from './pod-records.ts';
import { lostQueries, resolverFault, resolverFile } from './resolver.ts';
import { serviceCauses } from './service-causes.ts';
import { checkService, obstacleIn } from './service-endpoints.ts';

/** The location and evidence of a defect in a name. */
const inName = (pod: Pod, host: string, ...more: Observation[]) => ({
  instance: host,
  value: host,
  evidence: [record(pod, `The name to resolve is ${code(host)}.`), ...more],
});

const invalidHostCharacter = /[^\w.-]/;
const clusterDomainLabel = /\.(?:svc|cluster)(?:\.|$)/;
const serviceHost = /^(?<name>[\w-]+)(?:\.(?<namespace>[\w-]+)(?:\.svc(?:\.cluster\.local\.?)?)?)?$/;

/** The Service that NAME[.NAMESPACE[.svc[.cluster.local]]] refers to. */
export async function serviceNamed(
  reader: ClusterReader,
  host: string,
  home: string | undefined,
): Promise<Service | undefined> {
  const { name, namespace = home } = serviceHost.exec(host.toLowerCase())?.groups ?? {};
  return name ? find<Service>(reader, { kind: 'Service', namespace, name }) : undefined;
}

const isNamespace = async (reader: ClusterReader, name: string | undefined) =>
  (await reader.list('Namespace')).some(({ metadata }) => metadata.name === name);

export interface NameLookup {
  pod: Pod;
  host: string;
  /** The Service that has the name, if there is one. */
  service?: Service | undefined;
  /** The same for the name HOSTNAME.SERVICE, which is the record of one pod. */
  parent?: Service | undefined;
}

const wrongName: Rule<NameLookup> = (reader, { pod, host, service, parent }) => {
  if (invalidHostCharacter.test(host)) return dnsCauses.hostNameInvalid(inName(pod, host));
  return service || parent ? undefined : missingService(reader, pod, host);
};

const faultyResolver: Rule<NameLookup> = (reader, { pod, service, parent }) =>
  service || parent ? resolverFault(reader, pod) : undefined;

const lacksSearchDomains: Rule<NameLookup> = async (reader, { pod, host, service, parent }) => {
  if (!(service || parent) || host.includes('.cluster.local')) return undefined;
  const { searches } = (await reader.inspect(pod)) ?? {};
  if (!searches || searches.some((each) => each.endsWith('cluster.local'))) return undefined;
  const lines = searches.map((each) => `search ${each}`);
  const evidence = [resolverFile(pod, lines)];
  return dnsCauses.searchDomainsMissing({ object: keyOf(pod), evidence, since: createdAt(pod) });
};

const lacksPodRecord: Rule<NameLookup> = (reader, { host, parent }) =>
  parent && missingPodRecord(reader, parent, host.split('.')[0]!);

const lacksServiceRecord: Rule<NameLookup> = async (reader, { pod, service }) => {
  const alias = service?.spec.externalName;
  if (!service || (service.spec.clusterIP !== 'None' && !alias)) return undefined;
  let cause = obstacleIn(await checkService(reader, service));
  if (alias && !(await serviceNamed(reader, alias, pod.metadata.namespace))) {
    cause ??= await missingService(reader, pod, alias);
  }
  return cause && dnsCauses.serviceHasNoRecord({ ...effectOf(cause), object: keyOf(service), alias });
};

export const lookupRules = [wrongName, faultyResolver, lacksSearchDomains, lacksPodRecord, lacksServiceRecord];

/** Undefined if the name should resolve now. */
export async function lookupFault(reader: ClusterReader, pod: Pod, host: string): Promise<Cause | undefined> {
  const home = pod.metadata.namespace ?? 'default';
  const service = await serviceNamed(reader, host, home);
  const domain = host.split('.').slice(1).join('.');
  let parent = service ? undefined : await serviceNamed(reader, domain, home);
  // A namespace often has the name of a Service.
  if (parent?.spec.clusterIP !== 'None' && (await isNamespace(reader, domain))) parent = undefined;
  return ranked(await causesOf(reader, 'nameLookup', { pod, host, service, parent }))[0];
}

/** For a client that queries a name as it is written. Undefined unless the name needs a search domain. */
export async function unqualifiedName(reader: ClusterReader, pod: Pod, host: string): Promise<Cause | undefined> {
  const service = await serviceNamed(reader, host, pod.metadata.namespace);
  if (!service || /\.cluster\.local\.?$/i.test(host)) return undefined;
  return dnsCauses.searchDomainsIgnored({ ...inName(pod, host), basis: 'inferred', service: keyOf(service) });
}

export async function unknownHost(reader: ClusterReader, pod: Pod, host: string): Promise<Cause> {
  const fault = await lookupFault(reader, pod, host);
  if (fault?.basis === 'observed') return fault;
  const early = dnsCauses.lookupPrecededRecord({ ...inName(pod, host), basis: 'inferred', pod: keyOf(pod) });
  return (await lostQueries(reader, pod)) ?? fault ?? early;
}

async function missingService(reader: ClusterReader, pod: Pod, host: string): Promise<Cause> {
  const [name = '', second, ...suffix] = host.split('.');
  const hasNamespace = await isNamespace(reader, second);
  const namespace = second && hasNamespace ? second : (pod.metadata.namespace ?? 'default');
  const existing = objectList('Services', namespace, await reader.list('Service', namespace));
  const place = { instance: host, value: host, evidence: [existing], namespace };
  const member = (await reader.list<Pod>('Pod', namespace)).find(
    ({ spec }) => spec.hostname === name && spec.subdomain,
  );
  const subdomain = member?.spec.subdomain;
  if (subdomain) {
    const own = field(member, 'spec.subdomain', subdomain);
    return (await serviceNamed(reader, subdomain, namespace))
      ? dnsCauses.hostNameIncomplete({ ...place, evidence: [own], subdomain })
      : dnsCauses.subdomainHasNoService({ ...defectIn(member, own, existing), subdomain });
  }

  const namesakes = (await reader.list('Service')).filter(({ metadata }) => metadata.name === name);
  const namespaces = namesakes.map(({ metadata }) => metadata.namespace ?? '');
  const looksInternal = second === undefined || (hasNamespace && suffix.length === 0) || clusterDomainLabel.test(host);
  if (!looksInternal && !(hasNamespace && namespaces.length > 0)) {
    const fault = await resolverFault(reader, pod);
    // Another resolver than cluster DNS may know an external name.
    if (fault && fault.obstacle !== 'resolver') return fault;
    const isOffline = await hasNoEgress(reader, pod);
    if (fault && !isOffline) return { ...fault, basis: 'inferred' };
    return dnsCauses.hostNameExternal({ ...place, basis: isOffline ? 'observed' : 'inferred', isOffline });
  }
  if (!hasNamespace && suffix[0] === 'svc' && !reader.unread?.has('Namespace')) {
    const evidence = [objectList('Namespaces', undefined, await reader.list('Namespace'))];
    return dnsCauses.hostNamespaceMissing({ ...place, evidence, namespaces });
  }
  if (namespaces.includes(namespace))
    return dnsCauses.hostNameIncomplete({ ...inName(pod, host, existing), namespace });

  const object = { kind: 'Service', namespace, name };
  const { containers } = pod.spec;
  if (second === undefined && containers.length > 1 && containers.some((each) => each.name === name)) {
    const evidence = [existing, field(pod, `spec.containers[${name}].name`, name)];
    return serviceCauses.serviceMissing({ object, evidence, similar: { kind: 'Service' }, namesake: 'container' });
  }
  let namesake: string | undefined;
  for (const kind of ['Pod', 'Deployment', 'StatefulSet']) {
    if (await find(reader, { ...object, kind })) namesake ??= kind;
  }
  const similar = await findSimilarName(reader, object);
  return serviceCauses.serviceMissing({ object, evidence: [existing], similar, elsewhere: namespaces[0], namesake });
}
