// Evidence from cluster DNS: names that pods failed to resolve.

import { type Lookup, lookupsPort } from '../../api/endpoints/failures.ts';
import type { Pod } from '../../api/generated/types.ts';
import { groupBy } from '../../lib/group-by.ts';
import { type ClusterReader, keyOf } from '../cluster-reader.ts';
import { dnsServers, lookupFault, lostQueries, serviceNamed, unqualifiedName } from '../diagnose/network/dns.ts';
import { closestMatch, code } from '../explanation.ts';
import type { Evidence, EvidenceSource } from './evidence.ts';
import { podAt, servicesOf } from './subject.ts';

/** How long a resolver may take to go through its search path. */
const searchMs = 5000;

/** The names that one client asked for and that resolved under no search domain. `searched`: it tried them. */
export function failedNames(lookups: readonly Lookup[], searches: readonly string[]) {
  const first = `.${searches[0]}`;
  const failed: (Lookup & { searched: boolean })[] = [];
  const seen = new Set<string>();
  // Longest first, because the expansions of "api.prod" include one that looks like the first expansion of "api".
  for (const lookup of lookups.toSorted((a, b) => b.name.length - a.name.length)) {
    if (lookup.code === 'NOERROR' || seen.has(lookup.name)) continue;
    const searched = lookup.name.endsWith(first);
    const name = searched ? lookup.name.slice(0, -first.length) : lookup.name;
    const expansions = [name, ...searches.map((domain) => `${name}.${domain}`)];
    for (const each of expansions) seen.add(each);
    // nslookup queries every search domain, even after one has matched.
    const stem = searches.reduce((rest, domain) => rest.replace(`.${domain}`, ''), name);
    const related = searched || stem === name ? expansions : [name, ...searches.map((domain) => `${stem}.${domain}`)];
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
  { name, code: result, time, searched }: ReturnType<typeof failedNames>[number],
): Promise<Evidence[]> {
  const text = `The pod ${pod.metadata.name} looked up ${code(name)}, and DNS responded with ${result}.`;
  // After a lost query, a resolver skips to the bare name, which would look as if it had not searched.
  const cause = (await lookupFault(reader, pod, name)) ?? (await lostQueries(reader, pod));
  if (cause) return [{ source: 'dns', text, time, cause }];
  const service = await serviceNamed(reader, name, pod.metadata.namespace);
  const unsearched = !searched && (await unqualifiedName(reader, pod, name));
  // Otherwise the name has been created since.
  if (!service || !unsearched) return [];
  return [{ source: 'dns', text, time, about: keyOf(service), cause: unsearched }];
}

/** Undefined unless every replica responds, because each may have seen a different step of a search path. */
async function readLookups(reader: ClusterReader): Promise<Lookup[] | undefined> {
  const servers = await dnsServers(reader);
  const texts = await Promise.all(
    servers.map(async (pod) =>
      (await reader.inspect(pod))
        ? reader.readProxied(
            `/api/v1/namespaces/kube-system/pods/${pod.metadata.name}/portforward?ports=${lookupsPort}#/`,
            pod,
          )
        : undefined,
    ),
  );
  return texts.length > 0 && texts.every((text) => text?.startsWith('['))
    ? texts.flatMap((text = '') => JSON.parse(text) as Lookup[])
    : undefined;
}

const resembles = (host: string, name: string): boolean =>
  host.split('.').some((label) => label.startsWith(name) || name.startsWith(label) || closestMatch(label, [name]));

export const dnsEvidence: EvidenceSource = async (reader, subject) => {
  const services = await servicesOf(reader, subject);
  const lookups = subject.pods.length + services.length > 0 && (await readLookups(reader));
  if (!lookups) return { failures: [], checked: [] };
  const failures: Evidence[] = [];
  for (const [address, own] of groupBy(lookups, ({ from }) => from)) {
    const pod = await podAt(reader, address);
    if (!pod) continue;
    const { namespace, uid, creationTimestamp = '' } = pod.metadata;
    const searches = [
      ...[`${namespace}.svc.`, 'svc.', ''].map((prefix) => `${prefix}cluster.local`),
      ...(pod.spec.dnsConfig?.searches ?? []),
    ];
    const isSubject = subject.pods.some(({ metadata }) => metadata.uid === uid);
    // Older queries came from a previous pod with the same IP address.
    const recent = own.filter(({ time }) => time >= Date.parse(creationTimestamp));
    for (const failure of failedNames(recent, searches).slice(0, 5)) {
      const suggestion = services.find(({ metadata }) => resembles(failure.name, metadata.name))?.metadata;
      if (!isSubject && !suggestion) continue;
      const found = await explainFailure(reader, pod, failure);
      // Another pod's lookup concerns a Service only if the cause leads to it.
      const mentions = suggestion ? [code(suggestion.name), `\`${suggestion.name}.${suggestion.namespace}`] : [];
      failures.push(
        ...found.filter(
          ({ about, cause }) => isSubject || about || mentions.some((each) => cause?.text.includes(each)),
        ),
      );
    }
  }
  return { failures, checked: ['DNS lookups'] };
};
