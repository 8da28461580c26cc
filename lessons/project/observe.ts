// What the project's checks observe: the application's pods, its responses, and the log of its users.

import type { HTTPRoute } from '../../src/addons/gateway-api/api.ts';
import type { Ingress, Pod, Service } from '../../src/kubernetes/api/generated/types.ts';
import { isReady, type Look, type Verdict } from '../../src/lessons/check.ts';
import { count, has, requestService } from '../_helpers/queries.ts';

const usersLogLine = /^(?<time>\S+) (?<method>\w+) \S+ (?<result>ok|failed): ?(?<text>.*)/gm;
/** The number of requests that must have succeeded before `keptServing` passes. */
const minRequests = 10;

export const inDefault = (resource: string): string => `/api/v1/namespaces/default/${resource}`;
export const createdAt = (pod: Pod): number => Date.parse(pod.metadata.creationTimestamp ?? '');

/** The pods that the Service selects, and the others, which include the database. Both include terminating pods. */
export async function podsByRole(look: Look, query = ''): Promise<{ app: Pod[]; others: Pod[] }> {
  const selector = Object.entries((await look.get<Service>(inDefault('services/guestbook')))?.spec?.selector ?? {});
  const pods = await look.list<Pod>(inDefault(`pods${query}`));
  const app = pods.filter(
    ({ metadata }) => selector.length > 0 && selector.every(([key, value]) => metadata.labels?.[key] === value),
  );
  return { app, others: pods.filter((pod) => !app.includes(pod)) };
}

/**
 * The database's pods at a past time: the ready pods outside the Service, and of those the ones with storage, if any.
 */
export async function databasesAt(look: Look, time: number): Promise<Pod[]> {
  const commit = look.trace
    .events({ gates: ['committed'] })
    .findLast((event) => event.time <= time && event.subject?.resourceVersion);
  const query = `?resourceVersion=${commit?.subject?.resourceVersion}&resourceVersionMatch=Exact`;
  const ready = (await podsByRole(look, query)).others.filter(isReady);
  const storing = ready.filter(({ spec }) => spec.volumes?.some((each) => each.persistentVolumeClaim ?? each.hostPath));
  return storing.length > 0 ? storing : ready;
}

/** The values of the ConfigMaps or Secrets that the pods refer to. */
export async function valuesUsedBy(look: Look, pods: Pod[], resource: 'configmaps' | 'secrets'): Promise<string[]> {
  const specs = JSON.stringify(pods.map(({ spec }) => spec));
  const field = resource === 'secrets' ? 'secret' : 'configMap';
  // Matches the name in a volume, in envFrom and in valueFrom.
  const reference = new RegExp(`"${field}(?:Ref|KeyRef)?":\\{.*?"(?:name|secretName)":"(?<name>.*?)"`, 'g');
  const names = [...specs.matchAll(reference)]
    .map(({ groups }) => groups?.name)
    .filter((name) => name !== 'kube-root-ca.crt');
  const all = await look.list<{ metadata: { name: string }; data?: Record<string, string> }>(inDefault(resource));
  return all
    .filter(({ metadata }) => names.includes(metadata.name))
    .flatMap(({ data = {} }) => Object.values(data))
    .map((value) => (resource === 'secrets' ? atob(value) : value).trim())
    .filter(Boolean);
}

export const request = (look: Look, path: string, headers: Record<string, string> = {}, service?: Service) =>
  requestService(look, service?.metadata ?? { name: 'guestbook' }, path, headers);

const isRoot = (path = '/') => !/^\/\w/.test(path);

/** The names and ports of the Services to which an Ingress sends the path / of a host. */
function ingressBackends({ spec }: Ingress, host: string) {
  const rules = (spec?.rules ?? []).filter((rule) => rule.host === host);
  return rules.flatMap(({ http }) => {
    const backend = http?.paths.find(({ path }) => isRoot(path))?.backend ?? spec?.defaultBackend;
    if (!backend?.service) return [];
    const { name, port } = backend.service;
    return [{ name, port: port?.number ?? port?.name }];
  });
}

/** The backends to which an HTTPRoute sends the path / of a host, if a parent has accepted the route. */
function httpRouteBackends(route: HTTPRoute, host: string) {
  const { hostnames, rules } = route.spec;
  if (hostnames && !hostnames.includes(host)) return [];
  if (!route.status?.parents.some((status) => has({ status }, 'Accepted'))) return [];
  const rootRules = rules.filter(({ matches }) => matches.some(({ path }) => isRoot(path.value)));
  return rootRules.flatMap(({ backendRefs = [] }) => backendRefs);
}

/** The Services with a port to which an Ingress or an accepted HTTPRoute sends the path / of a host. */
export async function routedServices(look: Look, host: string): Promise<Service[]> {
  const ingresses = await look.list<Ingress>('/apis/networking.k8s.io/v1/namespaces/default/ingresses');
  const routes = await look.list<HTTPRoute>('/apis/gateway.networking.k8s.io/v1/httproutes');
  const backends = [
    ...ingresses.flatMap((ingress) => ingressBackends(ingress, host)),
    ...routes.flatMap((route) => httpRouteBackends(route, host)),
  ];
  return (await look.list<Service>(inDefault('services'))).filter(({ metadata, spec }) =>
    backends.some(
      ({ name, port }) => name === metadata.name && spec.ports?.some((each) => [each.port, each.name].includes(port)),
    ),
  );
}

export interface Logged {
  time: number;
  method: string;
  ok: boolean;
  /** The response to a GET, the entry of a POST, or the error. */
  text: string;
}

/** The users' recent requests, oldest first. The log on a node that is down is left out. */
export async function usersLog(look: Look, since: number): Promise<Logged[]> {
  const pods = '/api/v1/namespaces/users/pods';
  const up = look.cluster.processes().flatMap(({ name, state }) => (state === 'running' ? [name] : []));
  const query = `timestamps=true&sinceTime=${new Date(since).toISOString().replace(/\.\d+/, '')}`;
  const logged: Logged[] = [];
  for (const { metadata, spec } of await look.list<Pod>(pods)) {
    if (!up.includes(spec.nodeName ?? '')) continue;
    const log = await (await look.fetch(`${pods}/${metadata.name}/log?${query}`)).text();
    for (const line of log.matchAll(usersLogLine)) {
      const { time = '', method = '', result, text = '' } = line.groups ?? {};
      logged.push({ time: Date.parse(time), method, ok: result === 'ok', text });
    }
  }
  return logged.sort((a, b) => a.time - b.time);
}

/** Whether every `GET /` since a time succeeded. */
export async function keptServing(look: Look, since: number, during: string): Promise<Verdict> {
  const requests = (await usersLog(look, since)).filter(({ method }) => method === 'GET');
  const failed = requests.filter(({ ok }) => !ok);
  const [first] = failed;
  if (!first)
    return requests.length >= minRequests || `The users have sent only ${count(requests.length, 'request')} so far.`;
  const seconds = Math.round((first.time - since) / 1000);
  return `${failed.length} of ${requests.length} requests for / failed since ${during} began, the first after ${seconds} s: ${first.text}`;
}
