// Evidence from cluster DNS: names that pods failed to resolve.

import { type Lookup, lookupsPort } from '../../kubernetes/api/endpoints/failures.ts';
import type { Pod, Service } from '../../kubernetes/api/generated/types.ts';
import type { Cause } from '../causes/cause.ts';
import { type ClusterReader, keyOf } from '../cluster-reader.ts';
import { lookupFault, serviceNamed, unqualifiedName } from '../diagnose/network/dns.ts';
import { dnsCauses } from '../diagnose/network/dns-causes.ts';
import { dnsServers, lostQueries } from '../diagnose/network/resolver.ts';
import { serviceCauses } from '../diagnose/network/service-causes.ts';
import { closestMatch, code, nearName } from '../explanation.ts';
import { record } from '../observation.ts';
import type { EvidenceSource, RecordedFailure } from './evidence.ts';
import { podAt, servicesOf } from './subject.ts';

/** How long a resolver may take to go through its search path. */
const searchMs = 5000;
const maxNamesPerPod = 5;

interface FailedName extends Lookup {
  /** Whether the client tried its search domains. */
  searched: boolean;
}

/** The names that one client looked up and that resolved under no search domain. */
export function failedNames(lookups: readonly Lookup[], searches: readonly string[]): FailedName[] {
  const firstDomain = `.${searches[0]}`;
  const failed: FailedName[] = [];
  const seen = new Set<string>();
  // Longest first, because the expansions of "api.prod" include one that looks like the first expansion of "api".
  for (const lookup of lookups.toSorted((a, b) => b.name.length - a.name.length)) {
    if (lookup.code === 'NOERROR' || seen.has(lookup.name)) continue;
    const searched = lookup.name.endsWith(firstDomain);
    const name = searched ? lookup.name.slice(0, -firstDomain.length) : lookup.name;
    const expansions = [name, ...searches.map((domain) => `${name}.${domain}`)];
    for (const each of expansions) seen.add(each);

    // nslookup queries every search domain, even after one has matched.
    const stem = searches.reduce((rest, domain) => rest.replace(`.${domain}`, ''), name);
    const endsInLaterDomain = !searched && stem !== name;
    const related = endsInLaterDomain ? [name, ...searches.map((domain) => `${stem}.${domain}`)] : expansions;
    const nearby = lookups.filter(
      (each) => each !== lookup && related.includes(each.name) && each.time > lookup.time - searchMs,
    );

    // A search ends at its first answer, so a lone miss of the bare name after an answer is a separate lookup.
    const isSeparate =
      !searched && stem === name && nearby.every((each) => each.code === 'NOERROR' && each.time < lookup.time);
    const resolved = !isSeparate && nearby.some((each) => each.code === 'NOERROR');
    if (!resolved) failed.push({ ...lookup, name, searched });
  }
  return failed.sort((a, b) => b.time - a.time);
}

async function explainFailure(
  reader: ClusterReader,
  pod: Pod,
  { name, code: result, time, searched }: FailedName,
): Promise<RecordedFailure[]> {
  const text = `The pod ${pod.metadata.name} looked up ${code(name)}, and DNS responded with ${result}.`;
  // After a lost query, a resolver skips to the bare name, which would look as if it had not searched.
  const cause = (await lookupFault(reader, pod, name)) ?? (await lostQueries(reader, pod));
  if (cause) return [{ source: 'dns', text, time, cause }];
  const service = await serviceNamed(reader, name, pod.metadata.namespace);
  const unsearched = searched ? undefined : await unqualifiedName(reader, pod, name);
  // Otherwise the name has been created since.
  if (!service || !unsearched) return [];
  const queries = record(pod, `Cluster DNS got a query for ${code(name)}, and none with a search domain.`);
  const found: Cause = { ...unsearched, basis: 'observed', evidence: [queries] };
  return [{ source: 'dns', text, time, about: keyOf(service), cause: found }];
}

async function readLookupsJson(reader: ClusterReader, server: Pod): Promise<string | undefined> {
  if (!(await reader.inspect(server))) return undefined;
  const path = `/api/v1/namespaces/kube-system/pods/${server.metadata.name}/portforward?ports=${lookupsPort}#/`;
  return reader.readProxied(path, server);
}

/** Undefined unless every replica responds, because each may have seen a different step of a search path. */
async function readLookups(reader: ClusterReader): Promise<Lookup[] | undefined> {
  const servers = await dnsServers(reader);
  const texts = await Promise.all(servers.map((server) => readLookupsJson(reader, server)));
  const allResponded = texts.length > 0 && texts.every((text) => text?.startsWith('['));
  if (!allResponded) return undefined;
  return texts.flatMap((text = '') => JSON.parse(text) as Lookup[]);
}

const resembles = (host: string, name: string): boolean =>
  host.split('.').some((label) => label.startsWith(name) || name.startsWith(label) || closestMatch(label, [name]));

const namingCauses = [
  serviceCauses.serviceMissing,
  dnsCauses.hostNamespaceMissing,
  dnsCauses.hostNameIncomplete,
  dnsCauses.serviceHasNoRecord,
  dnsCauses.serviceNameDiffers,
  dnsCauses.podRecordNotSelected,
  dnsCauses.serviceNotHeadless,
];

/** Whether the cause of a failed lookup is in the Service, or is a mistake in its name. */
async function leadsTo(reader: ClusterReader, cause: Cause, host: string, { metadata }: Service): Promise<boolean> {
  const { name, namespace } = metadata;
  if (serviceCauses.serviceMissing.is(cause) && cause.object.namespace === namespace) {
    const names = (await reader.list('Service', namespace)).map((each) => each.metadata.name);
    return nearName(cause.object.name, names) === name;
  }
  return host.split('.').includes(name) && namingCauses.some((type) => type.is(cause));
}

function searchDomainsOf({ metadata, spec }: Pod): string[] {
  const custom = spec.dnsConfig?.searches ?? [];
  return [`${metadata.namespace}.svc.cluster.local`, 'svc.cluster.local', 'cluster.local', ...custom];
}

export const dnsEvidence: EvidenceSource = async (reader, subject) => {
  // A pod that looks up a Service bypasses the Ingress.
  const services = subject.kind === 'Ingress' ? [] : await servicesOf(reader, subject);
  const isApplicable = subject.pods.length > 0 || services.length > 0;
  const lookups = isApplicable ? await readLookups(reader) : undefined;
  if (!lookups) return { failures: [], checked: [] };

  const failures: RecordedFailure[] = [];
  for (const [address, own] of Map.groupBy(lookups, ({ from }) => from)) {
    const pod = await podAt(reader, address);
    if (!pod) continue;
    const { uid, creationTimestamp = '' } = pod.metadata;
    const isSubject = subject.pods.some(({ metadata }) => metadata.uid === uid);
    // Older queries came from a previous pod with the same IP address.
    const recent = own.filter(({ time }) => time >= Date.parse(creationTimestamp));
    for (const failure of failedNames(recent, searchDomainsOf(pod)).slice(0, maxNamesPerPod)) {
      const suggestion = services.find(({ metadata }) => resembles(failure.name, metadata.name));
      if (!isSubject && !suggestion) continue;
      const found = await explainFailure(reader, pod, failure);
      // Another pod's lookup concerns a Service only if the cause leads to it.
      for (const each of found) {
        const isRelated = suggestion && each.cause && (await leadsTo(reader, each.cause, failure.name, suggestion));
        if (isSubject || each.about || isRelated) failures.push(each);
      }
    }
  }
  return { failures, checked: ['DNS lookups'] };
};
