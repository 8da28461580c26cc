// The causes that a proxy's records of requests show or suggest.

import type { RouteMatch } from '../../../addons/routing/model.ts';
import type { Decision } from '../../../addons/routing/request-record.ts';
import { splitKind } from '../../../base/lib/qualified-kind.ts';
import { defineCauses, type Location, type Words } from '../../causes/cause.ts';
import { code, formatDuration, formatList, namespaceFlag, type ObjectKey, sentence } from '../../explanation.ts';

/** Adds where the setting is, if the record names an object. */
export function configured({ object, field }: Location, text: string, advice?: string): Words {
  if (!object) return { text, advice };
  const { kind, namespace, name } = object;
  const command = `kubectl get ${kind.toLowerCase()} ${name}${namespaceFlag(namespace)} -o yaml`;
  return {
    text: `${text} See ${splitKind(kind).kind} ${namespace}/${name}, ${field}.`,
    advice: advice && { text: advice, command },
  };
}

const protocolAdvice = 'Check that the port is the right one, and whether it expects TLS or another protocol.';

const decisionAdvice: Partial<Record<Decision['type'], string>> = {
  authorization: 'If the request should be allowed, change the policy or send what its rules require.',
  jwt: 'Send a valid token, or correct the issuer, audiences and keys of the rule.',
  fault: "Remove the fault when the test is over. The same rule's retries and timeout do not act on it.",
  timeout: 'Raise the timeout, or make the destination respond sooner.',
  'rate-limit': 'Send fewer requests, or raise the limit.',
  'connection-pool': 'Send fewer concurrent requests, or raise the limits of connectionPool.',
  'outlier-detection': 'Fix the errors of the endpoints, or relax outlierDetection.',
  tls: 'Make the client and the server agree on TLS.',
};

/** By Envoy's response code details. */
export const localReplies: Record<string, [text: string, advice: string]> = {
  direct_response: ['The rule sends that response itself.', 'Change the rule if the request should be forwarded.'],
  invalid_backend: ['The rule has no valid backend.', "Read the route's ResolvedRefs condition."],
  loop_detected: ['The route leads back to the same proxy.', 'Route to the Service of the application.'],
  misdirected_request: [
    'The Host header belongs to another listener than the TLS server name (SNI).',
    'Use the same name in the URL and in the Host header.',
  ],
};

const valueTypes: Record<string, string> = { exact: 'exactly', regex: 'the regular expression' };
const describeValue = ({ type, value }: { type: string; value: string }) =>
  `${valueTypes[type] ?? 'the prefix'} ${code(value)}`;

function describeMatch({ path, method, headers = [], withoutHeaders = [], query = [], claims }: RouteMatch) {
  const conditions = [path ? describeValue(path) : 'any path'];
  if (method) conditions.push(`the method ${method}`);
  for (const each of headers) conditions.push(`the header ${code(each.name)} (${describeValue(each)})`);
  for (const { name } of withoutHeaders) conditions.push(`no header ${code(name)}`);
  for (const each of query) conditions.push(`the parameter ${code(each.name)} (${describeValue(each)})`);
  if (claims?.length) conditions.push('a JWT claim');
  return conditions.join(' with ');
}

const nearMisses = {
  case: 'Paths are case-sensitive.',
  wildcard: '`*` is not a wildcard here.',
  exact: 'An exact match does not cover subpaths or a trailing slash.',
};

export type NearMiss = keyof typeof nearMisses;

interface MissedPath {
  object: ObjectKey;
  field: string;
  value: string;
  path: string;
  service: string | undefined;
  miss: NearMiss;
}

export interface EndpointFailure extends Location {
  upstream: string | undefined;
  pod: ObjectKey | undefined;
  stage: 'connect' | 'response';
  /** What the proxy recorded, if anything. */
  error: string | undefined;
  /** The proxy's record of the TLS mode that a DestinationRule made it use. */
  tlsDecision?: string | undefined;
}

export const proxyCauses = defineCauses({
  proxyRejected: (cause: Location & { check: Decision['type']; messages: string[] }) =>
    configured(cause, cause.messages.map(sentence).join(' '), decisionAdvice[cause.check]),
  proxyLocalReply: (cause: Location & { details: string }) => configured(cause, ...localReplies[cause.details]!),
  proxyTimedOut: (cause: Location & { details: string; duration: number }) =>
    configured(
      cause,
      `A timeout (${cause.details}) expired after ${formatDuration(cause.duration)}.`,
      decisionAdvice.timeout,
    ),
  proxyHandshakeAborted: (cause: Location) =>
    configured(
      cause,
      "The client aborted the TLS handshake, because it rejected the server's certificate.",
      "Give the client the certificate's CA (curl --cacert FILE), and use one of the certificate's names.",
    ),
  proxyUnknownHost: ({ host, hosts }: { host: string; hosts: string[] }) => ({
    text: `No route on that port has the host ${code(host)}.${hosts[0] ? ` It serves ${formatList(hosts.map(code))}.` : ''}`,
    advice: 'Use the host name of a route in the URL or the Host header, or add this host to a route.',
  }),
  proxyNoRuleMatches(cause: Location & { path: string; matches: RouteMatch[] }) {
    const hasLiteralWildcard = cause.matches.some(
      ({ path }) => path?.type !== 'regex' && /[*(]/.test(path?.value ?? ''),
    );
    const note = hasLiteralWildcard ? ' Outside a regular expression, `*` and `(` are literal characters.' : '';
    return configured(
      cause,
      `No rule for that host matches ${code(cause.path)}. The rules match ${formatList(cause.matches.map(describeMatch))}.${note}`,
      'Correct the URL, or add a rule that matches it. Only a prefix match covers subpaths.',
    );
  },
  proxyMissedPath: ({ object, field, value, path, service, miss }: MissedPath) => ({
    text: `${code(path)} did not match the path ${code(value)} in ${field} of the ${splitKind(object.kind).kind} ${code(object.name)}, and went to ${service ? `the Service ${service}` : 'another rule'}. ${nearMisses[miss]}`,
    advice: {
      text: 'If it should match, use a prefix match for the path as clients send it, without `*`.',
      command: `kubectl edit ${object.kind.toLowerCase()} ${object.name}${namespaceFlag(object.namespace)}`,
    },
  }),
  proxyUnknownDestination: (cause: Location & { cluster: string }) =>
    configured(
      cause,
      `The route leads to ${code(cause.cluster)}, a host, port or subset that this proxy does not know.`,
      'Correct the destination, or define it and make it visible to the client.',
    ),
  proxyHasNoEndpoint: (cause: Location & { subset: string | undefined }) =>
    configured(
      cause,
      `The ${cause.subset ? `subset ${code(cause.subset)}` : 'destination'} had no ready endpoint.`,
      'Compare its labels with those of the ready pods.',
    ),
  proxyBackendPodDown: ({ object, service }: { object: ObjectKey; service: string }) =>
    `The pod ${object.name} behind the Service ${code(service)} is not serving.`,
  proxyEndpointFailed(cause: EndpointFailure) {
    const { upstream, pod, stage, error, tlsDecision } = cause;
    const action = stage === 'connect' ? `The connection to ${upstream}` : `The response of ${upstream}`;
    const text = sentence(error ? `${action} failed: ${error}` : `${action} failed`);
    if (tlsDecision)
      return configured(cause, `${text} ${tlsDecision}`, 'Use the TLS mode that the destination expects.');
    if (stage === 'connect') return text;
    const command = pod && `kubectl logs ${pod.name}${namespaceFlag(pod.namespace)} --tail=20`;
    return { text, advice: { text: protocolAdvice, ...(command && { command }) } };
  },
  proxyEndpointStarting: ({ object, resolved }: { object: ObjectKey; resolved: boolean }) => ({
    text: `The pod ${object.name} refused the connection, because it was not listening ${resolved ? 'then. It listens now' : 'yet'}.`,
    advice: 'Try again. A readinessProbe keeps requests away from a pod until it listens.',
  }),
  proxyEndpointDeleted: ({ object }: { object: ObjectKey }) => ({
    text: `The pod ${object.name} was being deleted, as in a rollout, and stopped serving while the proxy still sent it requests.`,
    advice:
      'Add a preStop hook that sleeps for a few seconds, so that proxies remove the endpoint first. On SIGTERM, let the program finish its open requests.',
  }),
  proxyClientLeft: ({ duration, wasDelayed }: { duration: number; wasDelayed: boolean }) => ({
    text: `The client gave up after ${formatDuration(duration)} without a response. ${wasDelayed ? 'A fault rule delayed the request.' : 'No timeout of the proxy expired.'}`,
    advice: wasDelayed ? undefined : "Make the application respond sooner, or raise the client's timeout.",
  }),
  proxyExpectsHttp: () => ({
    text: 'The client sent something other than HTTP to a port that the proxy parses as HTTP.',
    advice: protocolAdvice,
  }),
  proxyRedirectLoop: ({ object }: Location) => ({
    text: `That is a redirect loop: the ${object ? `${splitKind(object.kind).kind} ${object.name}` : 'proxy'} also redirects requests for the redirect's target.`,
    advice: 'Limit the redirect to requests that need it.',
  }),
  proxiedRedirectLoop: ({ endsTls }: { endsTls: boolean }) => ({
    text: `That is a redirect loop, sent by the application.${endsTls ? ' The proxy terminates TLS before it forwards a request.' : ''}`,
    advice: endsTls
      ? 'If the application redirects plain HTTP to HTTPS, make it trust X-Forwarded-Proto, or turn off its own redirect.'
      : 'Compare the path and host that the application receives with those that it redirects to.',
  }),
  proxyRewrotePath: ({ object, sent }: { object: ObjectKey; sent: string }) => ({
    text: `The route ${object.name} rewrote the path to ${code(sent)}.`,
    advice: 'Rewrite it to a path that the application serves, or correct the URL.',
  }),
  proxyKeptPrefix: ({
    object,
    prefix,
    annotation,
  }: {
    object: ObjectKey;
    prefix: string;
    annotation?: string | undefined;
  }) => ({
    text: `The route ${object.name} forwards the path unchanged, including its prefix ${code(prefix)}.`,
    advice: `If the URL is right, serve that path in the application, or ${annotation ? `set the annotation ${annotation}` : 'rewrite it in the route'}.`,
  }),
  proxiedRedirectLosesPrefix: ({ object, prefix, target }: Location & { prefix: string; target: string }) => ({
    text: `The route ${object?.name} strips the prefix ${code(prefix)}, and the application redirects to ${code(target)} without it, which gets 404.`,
    advice: `Configure ${prefix} as the application's base path, for example with SCRIPT_NAME or X-Forwarded-Prefix, or make its redirects relative.`,
  }),
  proxiedReplicasDisagree: (cause: { failures: number; bad: string[]; successes: number; good: string[] }) => ({
    text: `That URL failed all ${cause.failures} times at ${formatList(cause.bad)}, and succeeded all ${cause.successes} times at ${formatList(cause.good)}.`,
    advice:
      'If the requests were the same, these pods differ in their version or state, such as sessions in memory or local files. Keep state in a store that all replicas share, such as Redis or a database, or use session affinity.',
  }),
});
