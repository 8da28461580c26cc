// Why a program in a pod did not get through, for the terminal to say below its complaint.
//
// Invariant: where it is not certain whom the program called, nothing is said.

import type { Pod, Service } from '../api/generated/types.ts';
import { parseIp } from '../api/ip.ts';
import type { Complaint } from './complaints.ts';
import { listed } from './explanation.ts';
import { isShutIn, unknownHost } from './last-words.ts';
import { explainReach } from './reach.ts';
import { find, keyOf, type World } from './world.ts';

export interface Call {
  namespace: string;
  pod: string;
  complaint: Complaint;
  /** What stood before the complaint, the newest last: the command of `kubectl exec`, then lines of the terminal. */
  before: readonly string[];
}

/** Whom a program called: a Service, a pod, or an address that is nobody's. */
interface Called {
  host: string;
  port: number | undefined;
  service: Service | undefined;
  pod: Pod | undefined;
}

type Resolve = (host: string, port?: number) => Called | undefined;

export async function explainCall(world: World, call: Call): Promise<string | undefined> {
  const { namespace, complaint } = call;
  const caller = await find<Pod>(world, { kind: 'Pod', namespace, name: call.pod });
  if (!caller) return undefined;
  const resolve = await resolverFor(world, namespace);
  if (complaint.of === 'name') return whyNoName(world, caller, complaint.host ?? '', resolve);
  const own = caller.spec.containers.map(({ command = [], args = [] }) => [...command, ...args].join(' '));
  const named = lastNamed([...own, ...call.before], resolve);
  const said = complaint.host === undefined ? named : resolve(complaint.host, complaint.port);
  // wget tells the address, and its command the port
  const called = said && named && said.port === undefined && isSame(said, named) ? named : said;
  return called && whyNoWay(world, caller, called, complaint.of);
}

async function resolverFor(world: World, home: string): Promise<Resolve> {
  const [services, pods] = await Promise.all([world.list<Service>('Service'), world.list<Pod>('Pod')]);
  return (host, port) => {
    const [, name, namespace = home] = /^([\w-]+)(?:\.([\w-]+)(?:\.svc(?:\.cluster\.local\.?)?)?)?$/.exec(host) ?? [];
    const service = services.find(
      ({ metadata, spec, status }) =>
        (metadata.name === name && metadata.namespace === namespace) ||
        spec.clusterIP === host ||
        status?.loadBalancer?.ingress?.some(({ ip }) => ip === host),
    );
    // a pod that is over keeps an address that is no longer its own
    const pod = pods.find(
      ({ spec, status }) => status?.podIP === host && status.phase === 'Running' && !spec.hostNetwork,
    );
    return service || pod || parseIp(host) ? { host, port, service, pod } : undefined;
  };
}

const whoOf = ({ service, pod, host }: Called) => service ?? pod ?? host;
const isSame = (one: Called, other: Called) => whoOf(one) === whoOf(other);

/** Whom the last line that tells of a call names, if that is one alone. */
function lastNamed(lines: readonly string[], resolve: Resolve): Called | undefined {
  const calling = /(?:^Connecting to|^PING|\b(?:wget|curl|nc|telnet|ping)) (?!statistics)(.*)/;
  const line = lines.findLast((each) => calling.test(each)) ?? '';
  const named = (calling.exec(line)?.[1] ?? '').split(/[\s()'";]+/).flatMap((word) => {
    const [, scheme, host, port] = /^(?:(https?):\/\/)?([\w][\w.-]*)(?::(\d+))?(?:\/.*)?$/.exec(word) ?? [];
    const usual = scheme === 'https' ? 443 : /\b(?:wget|curl) /.test(line) ? 80 : undefined;
    return (host && resolve(host, Number(port) || usual)) || [];
  });
  const [first] = named;
  if (!first || !named.every((each) => isSame(each, first))) return undefined;
  const ports = new Set(named.flatMap(({ port }) => port ?? []));
  return { ...first, port: ports.size === 1 ? [...ports][0] : undefined };
}

async function whyNoName(world: World, caller: Pod, host: string, resolve: Resolve): Promise<string> {
  const service = resolve(host)?.service;
  const why = service && (await reach(world, caller, 'Service', service));
  // of a Service without an address there is no name while it has no pods
  if (why && why.state !== 'well' && (why.about?.kind === 'NetworkPolicy' || service.spec.clusterIP === 'None'))
    return why.sentence;
  return (await unknownHost(world, caller, host)).words;
}

const reach = (world: World, caller: Pod, kind: string, called: Pod | Service) =>
  explainReach(world, keyOf({ ...caller, kind: 'Pod' }), keyOf({ ...called, kind }));

async function whyNoWay(world: World, caller: Pod, called: Called, of: Complaint['of']): Promise<string | undefined> {
  const { host, port, service, pod } = called;
  if (service) return whyNoService(world, caller, service, port, of);
  if (pod) {
    const why = await reach(world, caller, 'Pod', pod);
    return why?.about?.kind === 'NetworkPolicy' ? why.sentence : undefined;
  }
  if (!(await isShutIn(world, caller))) return undefined;
  if (host.startsWith('10.')) return `No pod and no Service has the address ${host}.`;
  const isNear = /^(?:0\.|127\.|172\.18\.)/.test(host) || host.includes(':');
  return isNear ? undefined : `${host} is outside, and this cluster has no way out.`;
}

async function whyNoService(
  world: World,
  caller: Pod,
  service: Service,
  port: number | undefined,
  of: Complaint['of'],
): Promise<string | undefined> {
  const { metadata, spec } = service;
  const { ports = [] } = spec;
  const hasAddress = spec.type !== 'ExternalName' && spec.clusterIP !== 'None';
  const numbers = listed(ports.map((each) => String(each.port)));
  if (hasAddress && of === 'ping')
    return `The address of the Service \`${metadata.name}\` is only a rule on each node for its ports (${numbers}): no ping is answered there.`;
  const door = ports.find((each) => each.port === port);
  if (hasAddress && port !== undefined && !door)
    return `The Service \`${metadata.name}\` has no port ${port}; it has ${numbers}.`;
  const why = await reach(world, caller, 'Service', service);
  if (why && why.state !== 'well') return why.sentence;
  return hasAddress && door && of === 'refusal'
    ? `The Service \`${metadata.name}\` passes port ${port} on to port ${door.targetPort ?? port} of its pods: see whether they listen there.`
    : undefined;
}
