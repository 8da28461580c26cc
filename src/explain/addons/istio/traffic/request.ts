// Explains one request, hop by hop, from what each proxy recorded.

import { hasFailed, isTcp, type MeshRecord, withoutPort } from '../../../../addons/istio/api/records.ts';
import type { Attempt, Decision, ResponseFlag, RouteSource } from '../../../../addons/routing/request-record.ts';
import { pluralize } from '../../../../base/lib/pluralize.ts';
import { code, sentence } from '../../../explanation.ts';
import { serverRecords, wasSentTo } from './calls.ts';
import { formatLatency, reporterLabel } from './labels.ts';

interface Step {
  label: string;
  text: string;
  failed?: boolean;
  source?: RouteSource;
}

interface Hop {
  record: MeshRecord;
  role: string;
  steps: Step[];
}

interface RequestExplanation {
  summary: string;
  hops: Hop[];
  /** What the records do not show. */
  notes: string[];
}

const maxHops = 20;

const delayInjected = 'DI';
const retriesExhausted = 'URX';
const clientDisconnected = 'DC';

const flagMeanings: Record<ResponseFlag, string> = {
  NR: 'no route or filter chain matched',
  NC: 'the route names a host or subset that is not defined',
  UH: 'the destination has no healthy endpoint',
  UO: 'a circuit breaker limit was reached',
  UF: 'the connection to the endpoint failed',
  UC: 'the endpoint closed the connection',
  UPE: 'the endpoint did not send valid HTTP',
  UT: 'the timeout expired',
  URX: 'all retries were used',
  DI: 'a delay was injected',
  FI: 'an abort was injected',
  RL: 'the rate limit was reached',
  SI: 'the request was idle for too long',
  DC: 'the client disconnected',
  DPE: 'the client did not send valid HTTP',
};

const decisionLabels: Record<Decision['type'], string> = {
  protocol: 'Protocol',
  tls: 'TLS',
  jwt: 'JWT',
  authorization: 'Authorization',
  'rate-limit': 'Rate limit',
  fault: 'Fault',
  destination: 'Destination',
  mirror: 'Mirror',
  'connection-pool': 'Circuit breaker',
  retry: 'Retry',
  timeout: 'Timeout',
  'outlier-detection': 'Outlier',
};
const afterAttempts: readonly Decision['type'][] = ['retry', 'timeout', 'outlier-detection'];

const builtInRoutes: Record<string, string> = {
  allow_any: 'The host is not in the service registry. The outbound policy `ALLOW_ANY` passes the request through.',
  block_all: 'The host is not in the service registry. The outbound policy `REGISTRY_ONLY` blocks the request.',
};

function routeSteps({ route, direction, routeName }: MeshRecord): Step[] {
  if (!route || direction === 'inbound') return [];
  const isRule = route.kind === 'VirtualService' || route.kind.endsWith('Route');
  const builtIn = builtInRoutes[routeName ?? ''] ?? 'No routing rule applies, so the default route was used.';
  const rule = routeName ? `The rule ${code(routeName)} matched.` : 'This rule matched.';
  return [{ label: 'Route', text: isRule ? rule : builtIn, source: route }];
}

function describeEndpoint({ endpoint, tls }: Attempt): string {
  const address = `${endpoint.ip}:${endpoint.port}`;
  const remote = endpoint.pod ? `Pod ${code(endpoint.pod.replace(/.*\//, ''))} at ${address}` : code(address);
  if (tls === 'ISTIO_MUTUAL') return `${remote}, over mTLS`;
  return tls ? `${remote}, over TLS` : `${remote}, without mTLS`;
}

function describeResult({ status, error }: Attempt): string {
  if (status) return `responded with ${status}`;
  return error ? `failed with ${code(error)}` : 'connected';
}

function attemptStep(record: MeshRecord, attempt: Attempt, index: number): Step {
  const { endpoint, status, error, duration } = attempt;
  const inbound = record.direction === 'inbound';
  const target = inbound ? `Port ${endpoint.port}` : describeEndpoint(attempt);
  const peer = inbound ? 'Application' : 'Endpoint';
  return {
    label: record.attempts.length > 1 ? `Attempt ${index + 1}` : peer,
    text: `${target}: ${describeResult(attempt)} after ${formatLatency(duration)}.`,
    failed: Boolean(error) || (status ?? 0) >= 400,
  };
}

const decisionStep = ({ type, message, rejected, source }: Decision): Step => ({
  label: decisionLabels[type],
  text: sentence(message),
  failed: rejected,
  source,
});

const flagStep = (flag: ResponseFlag): Step => ({
  label: 'Flag',
  text: `${code(flag)}: ${flagMeanings[flag]}.`,
  failed: flag !== delayInjected,
});

function stepsOf(record: MeshRecord): Step[] {
  // A server's sidecar has only one destination.
  const decisions = record.decisions.filter(
    ({ type, rejected }) => type !== 'destination' || rejected || record.direction !== 'inbound',
  );
  const early = decisions.filter(({ type }) => !afterAttempts.includes(type));
  const late = decisions.filter(({ type }) => afterAttempts.includes(type));
  const steps = [
    ...routeSteps(record),
    ...early.map(decisionStep),
    ...record.attempts.map((attempt, index) => attemptStep(record, attempt, index)),
    ...late.map(decisionStep),
  ];
  if (isTcp(record) && !record.open && !hasFailed(record)) {
    const transfer = `Received ${pluralize(record.bytesReceived, 'byte')} from the client and sent it ${record.bytesSent}.`;
    steps.push({ label: 'Data', text: transfer });
  }
  return [...steps, ...record.flags.map(flagStep)];
}

/** `path` has the proxies of the last attempt, from the client to the server. */
function summarize(path: readonly MeshRecord[]): string {
  const first = path[0]!;
  const last = path.at(-1)!;
  const proxyOf = (record: MeshRecord) => `The proxy of ${reporterLabel(record)}`;
  const outcomeOf = (record: MeshRecord) =>
    record.status ? `responded with ${record.status}` : 'closed the connection';

  for (const record of path) {
    const rejection = record.decisions.find(({ rejected }) => rejected);
    if (rejection) return `${proxyOf(record)} ${outcomeOf(record)}. ${sentence(rejection.message)}`;
  }
  for (const record of path) {
    const flag = record.flags.find((each) => each !== delayInjected && each !== retriesExhausted);
    if (flag === clientDisconnected) {
      return `The client disconnected after ${formatLatency(record.duration)}, before the response was complete.`;
    }
    if (flag) {
      const outcome = record.attempts.at(-1)?.status ? 'aborted the response' : outcomeOf(record);
      return `${proxyOf(record)} ${outcome}: ${flagMeanings[flag]}.`;
    }
  }
  if (isTcp(first)) return 'The connection was proxied as TCP, so the mesh saw only bytes, not requests.';
  if (last.attempts.length === 0) return `${proxyOf(last)} ${outcomeOf(last)} itself, without contacting an endpoint.`;

  const responder = last.direction === 'inbound' ? `The application in ${reporterLabel(last)}` : 'The endpoint';
  const retries = path.reduce((total, { attempts }) => total + Math.max(attempts.length - 1, 0), 0);
  const delays: string[] = [];
  if (path.some(({ flags }) => flags.includes(delayInjected))) delays.push('an injected delay');
  if (retries > 0) delays.push(pluralize(retries, 'retry', 'retries'));
  const after = delays.length > 0 ? `, after ${delays.join(' and ')}` : '';
  return `${responder} responded with ${first.status}${after}.`;
}

const roles = { outbound: 'client sidecar', inbound: 'server sidecar', gateway: 'gateway' };

/** `selected` may be the record of any proxy on the request's path. */
export function explainRequest(selected: MeshRecord, records: readonly MeshRecord[]): RequestExplanation {
  // Follow the callers back to the first proxy that has a record.
  let first = selected;
  for (let depth = 0; depth < maxHops; depth++) {
    first = records.find(({ id }) => id === first.caller?.recordId) ?? first;
  }

  const hops: Hop[] = [];
  const path: MeshRecord[] = [];
  const notes = new Set<string>();
  if (first.caller) {
    notes.add(`The record of the client, pod ${code(first.caller.pod)}, is not available.`);
  } else if (first.direction === 'inbound' && !isTcp(first)) {
    notes.add(
      `No HTTP proxy identified itself as the client at ${withoutPort(first.downstream.remote)}. Routing rules, retries and timeouts apply only in a client's sidecar or a gateway.`,
    );
  }

  /** `isFinal`: the record belongs to the last attempt of each proxy before it. */
  function visit(record: MeshRecord, { isFinal, isMirror }: { isFinal: boolean; isMirror: boolean }): void {
    if (hops.length >= maxHops) {
      notes.add(`Only the first ${maxHops} hops are shown.`);
      return;
    }
    hops.push({
      record,
      role: isMirror ? 'mirrored copy' : roles[record.direction ?? 'gateway'],
      steps: stepsOf(record),
    });
    if (isFinal) path.push(record);

    const servers = serverRecords(record, records);
    const attempt = record.attempts.at(-1);
    const lastAttemptOnly = { ...record, attempts: record.attempts.slice(-1) };
    const final = servers.findLast((server) => wasSentTo(lastAttemptOnly, server));
    if (!final && attempt?.endpoint.mtls && record.direction !== 'inbound') {
      notes.add("No record from the server's sidecar could be matched to this one.");
    }
    if (servers.some(isTcp)) {
      notes.add("The server's record was matched by address and time, because TCP carries no request ID.");
    }
    const hasMirror = record.decisions.some(({ type }) => type === 'mirror');
    for (const server of servers) {
      visit(server, { isFinal: isFinal && server === final, isMirror: hasMirror && !wasSentTo(record, server) });
    }
  }
  visit(first, { isFinal: true, isMirror: false });
  return { summary: summarize(path), hops, notes: [...notes] };
}
