// Turns the requests that an add-on's proxies recorded into evidence about an object.

import { dateBefore } from '../../../base/lib/async/date-steps.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { describeCause } from '../../causes/render.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { selectedPods } from '../../diagnose/network/service-selector.ts';
import { type Collected, evidenceWindowMs, type RecordedFailure, type Subject } from '../../evidence/evidence.ts';
import type { ProxiedRequest } from '../../evidence/proxied-request.ts';
import { servicesOf } from '../../evidence/subject.ts';
import { code, type ObjectKey } from '../../explanation.ts';
import type { AddonDiagnoses } from '../registry.ts';
import { type Outcome, outcomeOf } from './endpoint-cause.ts';
import { missedRule } from './missed-rules.ts';
import { markPatterns } from './patterns.ts';
import { hasFailed, pathOf, type Recorded, type RequestSource, sameKey, urlOf, withoutPort } from './recorded.ts';

async function readSince(source: RequestSource, reader: ClusterReader, since: number, subject?: Subject) {
  const all = await source.read(reader, subject);
  if (!all) return undefined;
  const requests = all.filter(({ time }) => time >= since).sort((a, b) => a.time - b.time);
  markPatterns(requests);
  return requests;
}

const subjectKey = ({ object, kind }: Subject): ObjectKey => ({ ...keyOf(object), kind });

/** Whether the pod is the request's proxy, client or endpoint. */
function tookPart({ metadata, spec, status }: Pod, { proxy, client, upstream = '' }: Recorded): boolean {
  if (metadata.namespace === proxy.namespace && metadata.name === proxy.pod) return true;
  if (spec.hostNetwork) return false;
  return status?.podIP === client || status?.podIP === withoutPort(upstream);
}

function isInvolved(request: Recorded, subject: Subject): boolean {
  const { route, service, involves, server } = request;
  const key = subjectKey(subject);
  if ([route, service, ...involves].some((each) => sameKey(each, key))) return true;
  // The pods behind a route or policy also get requests that it has nothing to do with.
  const isCustomKind = subject.kind.includes('.');
  const isRouteOrPolicy = subject.kind === 'Ingress' || isCustomKind;
  if (!isRouteOrPolicy && subject.pods.some((pod) => tookPart(pod, request))) return true;
  return server !== undefined && isInvolved(server, subject);
}

const targetOf = (request: Recorded) => [request.method, request.scheme, request.host, pathOf(request)].join(' ');

/**
 * Whether the same request has succeeded since. An intermittent failure is followed by successes too, so the final run
 * of successes must be more than twice as long as any run between two failures. After a denial, only successes of the
 * same client count, because policies depend on the client.
 */
function hasRecovered(last: Recorded, sameTarget: readonly Recorded[] = []): boolean {
  const wasFaultInjected = last.flags.includes('FI');
  if (wasFaultInjected) return false;
  const isDenial = last.role === 'server sidecar' || last.server?.failedBy === 'proxy';
  const comparable = isDenial ? sameTarget.filter(({ client }) => client === last.client) : sameTarget;
  const firstFailure = comparable.findIndex(hasFailed);
  if (firstFailure === -1) return false;

  let successes = 0;
  let mostBetweenFailures = 0;
  for (const request of comparable.slice(firstFailure)) {
    if (hasFailed(request)) {
      mostBetweenFailures = Math.max(mostBetweenFailures, successes);
      successes = 0;
    } else {
      successes++;
    }
  }
  return successes > 2 * mostBetweenFailures;
}

function observation(request: Recorded): string {
  const { role, proxy, method, host, status, flags, location, failedBy, server, upstream, client } = request;
  const url = urlOf({ ...request, path: pathOf(request) });
  const what = method ? code(`${method} ${url}`) : `a connection to ${host}`;
  const failedInApplication = (server ?? request).failedBy === 'application';
  const by = failedBy && failedInApplication ? ` from the endpoint ${upstream}` : '';
  const result = status ? `got ${status}${by}` : 'was closed';
  const flagNoun = flags.length > 1 ? 'the flags' : 'the flag';
  const flagged = flags.length > 0 ? ` with ${flagNoun} ${flags.join(',')}` : '';
  const where = role.endsWith('sidecar') ? `the sidecar of ${proxy.pod}` : `the ${role}`;
  const from = role === 'server sidecar' ? ` from ${client}` : '';
  const redirect = location ? `, a redirect to ${code(pathOf({ path: location }))}` : '';
  return `At ${where}, ${what}${from} ${result}${flagged}${redirect}.`;
}

/** `why` marks its own requests with this prefix. */
const wasSentByWhy = ({ requestId }: Recorded) => requestId.startsWith('why-');

/** Rules that the requests missed, in the routes that are the subject or lead to its pods. */
async function missedRules(reader: ClusterReader, requests: readonly Recorded[], subject?: Subject) {
  const found: Cause[] = [];
  const kinds = new Set(requests.flatMap(({ route }) => route?.kind ?? []));
  for (const kind of kinds) {
    if (kind.includes('knative')) continue;
    for (const object of await reader.list(kind)) {
      const missed = missedRule(object, requests);
      if (!missed) continue;
      const services = await servicesOf(reader, { kind, object });
      const pods = await Promise.all(services.map((each) => selectedPods(reader, each)));
      const uids = [object, ...pods.flat()].map(({ metadata }) => metadata.uid);
      const isRelevant =
        !subject || [subject.object, ...subject.pods].some(({ metadata }) => uids.includes(metadata.uid));
      if (isRelevant) found.push(missed);
    }
  }
  return found;
}

const maxGroups = 8;
const maxFacts = 2;
const maxClockLagMs = 30_000;

/** Records name objects, so a record older than the subject may be about an earlier object of that name. */
function predates({ time, outdated }: Recorded, { object }: Subject): boolean {
  const tolerance = outdated ? 0 : maxClockLagMs;
  return time < Date.parse(object.metadata.creationTimestamp ?? '') - tolerance;
}

/** Groups requests that failed alike. The group with the latest request comes first. */
function groupFailures(requests: readonly Recorded[]): Recorded[][] {
  const failed = requests.filter((each) => hasFailed(each) || each.suspect);
  const groups = Map.groupBy(failed, ({ proxy, host, status, flags, route, outdated, failedBy }) =>
    JSON.stringify([proxy.pod, host, status, flags, route, failedBy, Boolean(outdated)]),
  );
  return [...groups.values()].sort((a, b) => b.at(-1)!.time - a.at(-1)!.time);
}

/** Why the subject's other requests show that this failure was only the client's mistake, if they do. */
function reasonToDismiss(last: Recorded, own: readonly Recorded[]): string | undefined {
  const later = own.filter(({ time }) => time >= last.time);
  if (last.handshake && later.some(({ scheme, method }) => method && scheme === 'https')) {
    return 'A later HTTPS request got past the handshake.';
  }
  if (last.candidates && later.some((each) => !hasFailed(each))) {
    return 'No route has that host.';
  }

  const isClientError = (last.server ?? last).failedBy === 'application' && last.status < 500;
  if (!isClientError || last.suspect || last.pattern) return undefined;
  const hasSameRoute = ({ route }: Recorded) => (last.route ? sameKey(route, last.route) : !route);
  const served = own.filter((each) => !hasFailed(each) && each.host === last.host && hasSameRoute(each));
  return served.length > 0 ? `It served ${pluralize(served.length, 'other request')}.` : undefined;
}

function toEvidence(
  last: Recorded,
  count: number,
  { cause, about = last.service ?? last.route }: Outcome,
  subject: ObjectKey,
): RecordedFailure {
  const evidence: RecordedFailure = {
    source: 'proxy',
    text: observation(last),
    time: last.time,
    // A handshake has no request ID, so a count would include the handshakes of `why` itself.
    count: last.handshake ? 1 : count,
  };
  if (about && !sameKey(about, subject)) {
    evidence.about = { kind: about.kind, namespace: about.namespace, name: about.name };
  }
  if (last.logFilter) evidence.log = { ...last.proxy, filter: last.logFilter };
  return { ...evidence, cause };
}

async function collect(source: RequestSource, reader: ClusterReader, subject: Subject): Promise<Collected> {
  const all = await readSince(source, reader, dateBefore(evidenceWindowMs, reader.instant), subject);
  if (!all) return { failures: [], checked: [] };

  const key = subjectKey(subject);
  const paired = new Set(all.map(({ server }) => server));
  const requests = all.filter((each) => !paired.has(each) && each.path !== '/favicon.ico' && !predates(each, subject));
  const own = requests.filter((each) => isInvolved(each, subject) || source.involves?.(each, subject));
  // A request for a host that nothing serves counts only until the client finds the right one.
  const strays = requests.filter(({ candidates }) =>
    candidates?.some((each) => sameKey(each, key) || source.isRouteOf?.(each, subject)),
  );

  const affected = new Set([...own, ...strays]);
  const byTarget = Map.groupBy(requests, targetOf);
  const external = requests.filter((each) => !wasSentByWhy(each));
  const groups = groupFailures(external.filter((each) => affected.has(each)));

  const failures: RecordedFailure[] = [];
  const facts: string[] = [];
  for (const group of groups.slice(0, maxGroups)) {
    const current = group.findLast((each) => each.suspect || !hasRecovered(each, byTarget.get(targetOf(each))));
    const last = current ?? group.at(-1)!;
    const outcome = await outcomeOf(reader, last);
    if (!hasFailed(last) && (last.outdated || !outcome.cause)) continue;

    let reason: string | undefined;
    if (last.outdated) reason = 'The configuration has changed since.';
    else if (!current) reason = 'The same request has succeeded since.';
    else if (outcome.cause?.resolved) reason = describeCause(outcome.cause).text;
    else reason = reasonToDismiss(last, own);

    if (reason) facts.push(`${observation(last)} ${reason}`);
    else failures.push(toEvidence(last, group.length, outcome, key));
  }

  for (const missed of await missedRules(reader, external, subject)) {
    failures.unshift({ source: 'proxy', text: 'A rule got no traffic.', about: missed.object, cause: missed });
  }
  return { failures, facts: facts.slice(0, maxFacts), checked: [source.name], traffic: own.length };
}

/** `isSelected`: the request was asked for by its ID. */
async function withCause(reader: ClusterReader, request: Recorded, isSelected: boolean): Promise<ProxiedRequest> {
  // A missed rule can explain a 404, or where a successful request went. Other failures have causes of their own.
  const mayHaveMissed = request.status === 404 || (isSelected && !hasFailed(request));
  const [cause] = mayHaveMissed ? await missedRules(reader, [request]) : [];
  if (cause) return { ...request, cause, about: cause.object };
  return hasFailed(request) || request.suspect ? { ...request, ...(await outcomeOf(reader, request)) } : request;
}

export const proxyDiagnoses = (source: RequestSource): Pick<AddonDiagnoses, 'evidence' | 'requests'> => ({
  evidence: (reader, subject) => collect(source, reader, subject),
  async requests(reader, { requestId, since }) {
    // A request ID needs no time filter, which could miss the request if a node's clock lags.
    const earliest = requestId ? 0 : since;
    const all = (await readSince(source, reader, earliest)) ?? [];
    const wanted = all.filter((each) => requestId === undefined || each.requestId === requestId);
    return Promise.all(wanted.map((each) => withCause(reader, each, Boolean(requestId))));
  },
});
