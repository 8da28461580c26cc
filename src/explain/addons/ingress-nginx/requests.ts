// Reads the requests in the log of the page's ingress controller, which is a real nginx.

import { configurationChanged } from '../../../addons/ingress-nginx/log-lines.ts';
import type { Ingress, Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { type ClusterReader, type KubeObject, keyOf } from '../../cluster-reader.ts';
import { type Recorded, type RequestSource, withoutPort } from '../proxies/recorded.ts';
import { diagnose } from './failed-request.ts';
import { dropsPath, likelyRoute, rulesFor } from './rules.ts';

/** The ingress-nginx pod, unless the Ingress names another class. */
export async function controllerOf(reader: ClusterReader, ingress?: Ingress): Promise<Pod | undefined> {
  if ((ingress?.spec.ingressClassName ?? 'nginx') !== 'nginx') return undefined;
  return (await reader.list<Pod>('Pod', 'ingress-nginx')).find(
    ({ metadata, status }) =>
      metadata.labels?.['app.kubernetes.io/component'] === 'controller' && status?.phase === 'Running',
  );
}

/**
 * CLIENT "METHOD PATH PROTOCOL" STATUS HOST UPSTREAMS [ROUTE] END DURATION SCHEME://HOST, and then four quoted
 * fields: the path sent upstream, the time until its response headers, the Location header and the request ID.
 */
const accessLine =
  /^(?<client>\S+) "(?<method>\w+) (?<path>\S+)[^"]*" (?<status>\d+) \S+ (?<upstreams>.+?) \[(?<route>\S*)\] (?<end>[\d.]+) (?<duration>[\d.]+) (?<scheme>\w+):\/\/(?<host>\S+) "(?<sentPath>[^"]*)" "(?<headerTime>[^"]*)" "(?<location>[^"]*)" "(?<requestId>[^"]*)"$/;
const errorLine = /\[(?:error|crit)\] \S+ \*\d+ (?<message>.*?), client: /;
/** The margin for comparisons with a time in whole seconds. */
const toleranceMs = 2000;

/** The named groups of `accessLine`. */
type AccessFields = Record<string, string>;

/** nginx logs "-" for a variable without a value. */
const present = (field = '-') => (field === '-' || field === '' ? undefined : field);
/** nginx logs one value for each endpoint that it tried. */
const ofLastAttempt = (field: string | undefined) => present(field?.split(', ').at(-1));
const startMsOf = ({ end, duration }: AccessFields) => (Number(end) - Number(duration)) * 1000;

/** The tolerance is needed because times in managedFields are whole seconds, and a node's clock may be ahead. */
const writtenSince = ({ metadata }: KubeObject, time: number): boolean =>
  (metadata.managedFields ?? []).some(
    (entry) => !entry.subresource && Date.parse(entry.time ?? '') > time - toleranceMs,
  );

/** The controller's log, and the objects that its lines refer to. */
interface ControllerLog {
  proxy: Recorded['proxy'];
  lines: string[];
  /** The lines before this index predate the current configuration. */
  lastChange: number;
  ingresses: readonly Ingress[];
  slices: readonly KubeObject[];
}

const errorLinesBefore = 3;
const errorLinesAfter = 1;

/** The last error around an access line that quotes the same request. */
function errorNear(lines: string[], index: number, requestLine: string): string | undefined {
  const nearby = lines
    .slice(Math.max(0, index - errorLinesBefore), index + errorLinesAfter + 1)
    .filter((line) => line.includes(requestLine));
  return nearby.flatMap((line) => errorLine.exec(line)?.groups?.message ?? []).at(-1);
}

function toRequest(reader: ClusterReader, log: ControllerLog, index: number, fields: AccessFields): Recorded {
  const { proxy, lines, lastChange, ingresses, slices } = log;
  const { client = '', method = '', path = '', scheme = '', host = '', sentPath = '' } = fields;
  const status = Number(fields.status);
  const time = Math.round(startMsOf(fields));
  const upstream = ofLastAttempt(fields.upstreams);
  const backendResponded = ofLastAttempt(fields.headerTime) !== undefined;
  const responder = backendResponded ? 'application' : 'proxy';
  const requestLine = `"${method} ${path} `;
  const error = errorNear(lines, index, requestLine);

  // nginx rejects a large body before it sets the route.
  const route = status === 413 ? likelyRoute(ingresses, withoutPort(host), path) : fields.route!;
  const [namespace, name, serviceName] = route.split('/');
  const ingress = ingresses.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  const sameHost = name ? [] : ingresses.filter((each) => rulesFor(each, withoutPort(host)).length > 0);
  const hasUnknownHost = status === 404 && !name && sameHost.length === 0;

  const backends = slices.filter(
    ({ metadata }) =>
      metadata.namespace === namespace && metadata.labels?.['kubernetes.io/service-name'] === serviceName,
  );
  // Any Ingress causes a reload. A 401 or 503 may also have been fixed in a Secret or a Service.
  const isAffected =
    !ingress || status === 401 || status === 503 || [ingress, ...backends].some((each) => writtenSince(each, time));

  return {
    proxy,
    client,
    method,
    scheme,
    host,
    path,
    sentPath,
    status,
    upstream,
    role: 'ingress controller',
    time,
    duration: Number(fields.duration) * 1000,
    requestId: present(fields.requestId) ?? '',
    flags: [],
    route: name ? { kind: 'Ingress', namespace, name } : undefined,
    service: serviceName ? { kind: 'Service', namespace, name: serviceName } : undefined,
    location: status >= 300 && status < 400 ? present(fields.location) : undefined,
    failedBy: status >= 400 ? responder : undefined,
    outdated: index < lastChange && isAffected,
    suspect: backendResponded && dropsPath(ingress, host, path),
    involves: sameHost.map(keyOf),
    candidates: hasUnknownHost ? ingresses.map(keyOf) : undefined,
    logFilter: requestLine,
    diagnose: (request) => diagnose(request, { reader, ingresses, ingress, error }),
  };
}

export const ingressRequests: RequestSource = {
  name: "the ingress controller's log",
  async read(reader, subject) {
    if (subject && subject.pods.length === 0 && !['Ingress', 'Service'].includes(subject.kind)) return undefined;
    const ingresses = await reader.list<Ingress>('Ingress');
    const pod = await controllerOf(reader, subject?.kind === 'Ingress' ? (subject.object as Ingress) : undefined);
    if (!pod || (subject && ingresses.length === 0)) return undefined;

    const proxy = { namespace: 'ingress-nginx', pod: pod.metadata.name, container: pod.spec.containers[0]?.name ?? '' };
    const podPath = apiPath`/api/v1/namespaces/ingress-nginx/pods/${proxy.pod}`;
    const text = await reader.readProxied(`${podPath}/log?tailLines=300`, pod);
    if (text === undefined) return undefined;
    const lines = text.split('\n').map((line) => line.trim());
    const lastChange = lines.findLastIndex((line) => line.includes(configurationChanged));
    const slices = lastChange < 0 ? [] : await reader.list('EndpointSlice');
    const log = { proxy, lines, lastChange, ingresses, slices };

    const requests: Recorded[] = [];
    for (const [index, line] of lines.entries()) {
      const fields = accessLine.exec(line)?.groups;
      if (fields) requests.push(toRequest(reader, log, index, fields));
    }
    return requests;
  },
};
