// Continues the result of a request with the diagnosis of the route or backend that it reached.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { Service } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { addonDiagnoses } from '../addons/registry.ts';
import { type Cause, causedBy } from '../causes/cause.ts';
import { causeIn, stuckOn, withFindings } from '../causes/ranking.ts';
import { type ClusterReader, find, type KubeObject } from '../cluster-reader.ts';
import { examine } from '../diagnose/diagnose.ts';
import { checkEveryWorkload } from '../diagnose/network/service-ports.ts';
import { unappliedChanges } from '../diagnose/unapplied.ts';
import { previewEvidence } from '../evidence/preview.ts';
import { subjectOf } from '../evidence/subject.ts';
import type { ObjectKey } from '../explanation.ts';
import { joinSentences } from '../explanation.ts';
import { backendOf, type Context, podsBehind } from './backend.ts';
import { type Analysis, explainedBy, hostOf } from './model.ts';
import { asCause, attributedTo, continuedBy } from './named-objects.ts';
import { coversHost, endedHandshake } from './tls.ts';

interface RouteSpec {
  hosts?: string[];
  hostnames?: string[];
  rules?: { host?: string }[];
}

const routeKind = /^(?:\w+Route|VirtualService)\./;
const maxCheckedRoutes = 4;

function namesHost({ spec }: KubeObject & { spec?: RouteSpec }, host: string): boolean {
  const { hosts = [], hostnames = [], rules = [] } = spec ?? {};
  const names = [...hosts, ...hostnames, ...rules.flatMap((rule) => rule.host ?? [])];
  return names.some((each) => coversHost(each, host));
}

/** The Ingresses and add-ons' routes that name a host, whether or not a proxy serves them. */
async function routesFor(reader: ClusterReader, host: string): Promise<ObjectKey[]> {
  const kinds = (await addonDiagnoses(reader)).flatMap(({ byKind }) => Object.keys(byKind));
  const routeKinds = new Set(['Ingress', ...kinds.filter((kind) => routeKind.test(kind))]);
  const found = await Promise.all(
    [...routeKinds].map(async (kind) => {
      const routes = await reader.list(kind);
      return routes
        .filter((route) => namesHost(route, host))
        .map(({ metadata }) => ({ kind, namespace: metadata.namespace, name: metadata.name }));
    }),
  );
  return found.flat();
}

/** A fault in a route's configuration, as opposed to the failures that were recorded for it. */
async function routeFault(reader: ClusterReader, key: ObjectKey, isTls: boolean): Promise<Analysis | undefined> {
  const why = await examine(reader, key, { warnings: false });
  if (!why || (why.state === 'ok' && !why.findings?.length)) return undefined;
  // A backend's fault explains neither a handshake nor a request that matched no rule.
  const tlsCause = why.findings?.find(({ inTls }) => inTls);
  if (why.inBackend) {
    return isTls && tlsCause ? asCause(reader, key, stuckOn({ ...tlsCause, relevance: undefined })) : undefined;
  }
  const isRelevant = !isTls || why.inTls || tlsCause;
  // An Ingress routes requests even without its certificate.
  const lacksOnlyCertificate = !isTls && key.kind === 'Ingress' && why.inTls;
  if (!isRelevant || lacksOnlyCertificate) return undefined;
  if (why.state === 'ok') return attributedTo(key, { ...why, sentence: '' });
  return asCause(reader, key, why);
}

async function unappliedChange(reader: ClusterReader, backend: ObjectKey | undefined): Promise<Cause | undefined> {
  const changes = await unappliedChanges(reader, await podsBehind(reader, backend));
  return changes.find((each) => typeof each === 'object');
}

/** A mistake that the preview saw in the backend's page. */
async function pageMistake(reader: ClusterReader, backend: ObjectKey | undefined): Promise<Analysis | undefined> {
  if (!backend || !reader.pageMistakes?.length) return undefined;
  const server = await find(reader, backend);
  if (!server) return undefined;
  const { failures } = await previewEvidence(reader, await subjectOf(reader, backend.kind, server));
  const [seen] = failures;
  if (!seen?.cause) return undefined;
  return { sentence: seen.text, findings: [seen.cause] };
}

/**
 * What is wrong although the request succeeded: a proxy altered it, the server lacks a recent change, or other endpoints
 * would have refused it.
 */
export async function successWarning(context: Context): Promise<Analysis | undefined> {
  const { reader, exchange, proxied } = context;
  const { cause, about } = proxied.findLast((each) => each.cause) ?? {};
  if (cause) return explainedBy(cause, about);

  const backend = await backendOf(context);
  const mistake = await pageMistake(reader, backend);
  if (mistake) return mistake;

  const service = backend?.kind === 'Service' ? await find<Service>(reader, backend) : undefined;
  const unapplied = await unappliedChange(reader, backend);
  if (unapplied) return explainedBy(unapplied);
  if (!backend || !service) return undefined;

  const { ports = [] } = service.spec;
  const used = ports.find(
    ({ port, nodePort }) => ports.length === 1 || [port, nodePort].includes(exchange.target.port),
  );
  if (!used) return undefined;
  const pods = await podsBehind(reader, backend);
  const why = await checkEveryWorkload(reader, service, used, pods.filter(isReady));
  return why?.findings?.length ? { ...attributedTo(backend, why), about: backend } : undefined;
}

/** The response may come from the code or configuration that the user has already corrected. */
async function withUnapplied(
  reader: ClusterReader,
  backend: ObjectKey | undefined,
  cause: Analysis,
): Promise<Analysis> {
  const found = await unappliedChange(reader, backend);
  if (!found) return cause;
  // A NetworkPolicy has no say in a response.
  const isPolicy = found.evidence.some(({ object }) => object?.kind === 'NetworkPolicy');
  if (isPolicy) return withFindings(cause, { ...found, relevance: 'incidental' });
  const own = causeIn(cause);
  const supersedes = own && found.unapplied && found.basis === 'observed';
  if (!supersedes) return withFindings(cause, { relevance: 'onPath', ...found });
  return { ...cause, findings: cause.findings?.map((each) => (each === own ? causedBy(own, found) : each)) };
}

/** The route's fault explains the proxy's own cause. */
function withRouteFault(cause: Analysis, fault: Analysis): Analysis {
  const own = causeIn(cause);
  if (!causeIn(fault)) return { ...withFindings(cause, ...(fault.findings ?? [])), about: cause.about ?? fault.about };
  const { sentence, findings = [], facts = [], fix, about } = own ? continuedBy(own, fault) : fault;
  const others = (cause.findings ?? []).filter((each) => each !== own);
  return {
    ...cause,
    sentence: joinSentences(cause.sentence, sentence),
    findings: [...findings, ...others],
    facts: [...facts, ...(cause.facts ?? [])],
    fix,
    about,
  };
}

export async function withReached(context: Context, cause: Analysis): Promise<Analysis> {
  const { reader, exchange, proxied } = context;
  const { failure, response, external } = exchange;
  if (external || exchange.drop || failure?.layer === 'dns') return cause;

  const matched = proxied.findLast(({ route }) => route)?.route;
  const lacksCertificate =
    failure?.layer === 'tls' &&
    hostOf(exchange) === new URL(exchange.url).hostname &&
    (failure.reason === 'no-certificate' || endedHandshake.test(failure.message));
  const isUnmatched = !matched && proxied.some(({ failedBy, status }) => failedBy === 'proxy' && status === 404);
  const routes = lacksCertificate || isUnmatched ? await routesFor(reader, hostOf(exchange)) : [];
  const backend = await backendOf(context);
  let subject: ObjectKey | undefined = matched ?? routes[0];
  if (!isUnmatched && failure?.layer !== 'tls') subject ??= backend;

  let result = cause;
  for (const route of routes.slice(0, maxCheckedRoutes)) {
    const fault = await routeFault(reader, route, lacksCertificate);
    if (!fault) continue;
    result = withRouteFault(cause, fault);
    subject = route;
    break;
  }
  const serverResponded = response && !proxied.some(({ failedBy }) => failedBy === 'proxy');
  if (serverResponded) result = await withUnapplied(reader, backend, result);

  if (!subject || !(await find(reader, subject))) return result;
  const target = shellQuote(`${subject.kind.toLowerCase()}/${subject.name}`);
  const command = `why ${target} -n ${subject.namespace}`;
  return { ...result, facts: [...(result.facts ?? []), `For the object's full diagnosis: ${command}`] };
}
