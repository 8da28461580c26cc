// Diagnoses a failed connection from a pod, for the hint that the terminal prints below the error.
// Invariant: there is no hint if the destination is uncertain.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { parseIp } from '../../../kubernetes/api/util/ip.ts';
import type { Cause } from '../../causes/cause.ts';
import { ranked } from '../../causes/ranking.ts';
import { describeCause, possibleCause } from '../../causes/render.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { redact } from '../../masking/redact.ts';
import { field, record } from '../../observation.ts';
import { argvOf } from '../containers/command-line.ts';
import { periodBefore } from '../pods/slowness.ts';
import { clientDelay } from '../pods/timeouts.ts';
import type { ClientError } from './client-errors.ts';
import { type Destination, dialFault, dialLoss, dialled, peersOf, serviceAt } from './dial.ts';
import { lookupFault, unknownHost } from './dns.ts';
import { dnsCauses } from './dns-causes.ts';
import { isLoopback } from './listeners.ts';
import { defectIn, portsField } from './observations.ts';
import { resolverFault } from './resolver.ts';
import { serviceCauses } from './service-causes.ts';
import { defectInPort } from './service-ports.ts';

export interface FailedConnection {
  namespace: string;
  pod: string;
  clientError: ClientError;
  /** When it failed, if not just now. */
  time?: number;
  /** The text before the error, newest last: the `kubectl exec` command, then terminal lines. */
  before: readonly string[];
}

/** Older connection attempts belong to earlier commands. */
const recentMs = 20_000;

/** The hint as plain text, in which an inference says that it is one. */
export async function explainConnection(reader: ClusterReader, call: FailedConnection): Promise<string | undefined> {
  const found = await connectionFinding(reader, call);
  if (!found) return undefined;
  const { basis, text } = await redact(reader, describeCause(found), call.namespace);
  return basis === 'inferred' ? `${possibleCause} ${text}` : text;
}

export async function connectionFinding(reader: ClusterReader, call: FailedConnection): Promise<Cause | undefined> {
  const { namespace, clientError } = call;
  const caller = await find<Pod>(reader, { kind: 'Pod', namespace, name: call.pod });
  if (!caller) return undefined;
  if (clientError.of === 'name') {
    return clientError.host ? unknownHost(reader, caller, clientError.host) : resolverFault(reader, caller);
  }
  if (clientError.of === 'nxdomain') return explainNxdomain(reader, caller, call);

  const destination = await destinationOf(reader, caller, call);
  if (!destination) return undefined;
  const service = await serviceAt(reader, caller, destination.address);
  const hasClusterIp = service !== undefined && Boolean(parseIp(service.spec.clusterIP ?? ''));
  if (clientError.of === 'ping' && hasClusterIp) {
    const place = defectIn(service, field(service, 'spec.clusterIP', service.spec.clusterIP), portsField(service));
    return serviceCauses.clusterIpIgnoresPing({ ...place, ports: (service.spec.ports ?? []).map(({ port }) => port) });
  }

  const fault =
    clientError.of === 'silence'
      ? await timeoutCause(reader, caller, destination, call.time ?? reader.now)
      : await dialFault(reader, caller, destination);
  if (fault) return fault;
  if (clientError.of !== 'refusal' || !hasClusterIp) return undefined;
  const used = service.spec.ports?.find(({ port }) => port === destination.port);
  if (!used) return undefined;
  const place = { ...defectInPort(service, used.port), subject: { ...keyOf(service), kind: 'Service' } };
  return serviceCauses.targetPortUnconfirmed({ ...place, basis: 'inferred', port: used });
}

async function timeoutCause(reader: ClusterReader, caller: Pod, destination: Destination, time: number) {
  // A client's timeout may expire while it is still waiting for DNS.
  if (!parseIp(destination.address)) {
    const dns = await resolverFault(reader, caller);
    if (dns) return dns;
  }
  const faults = [await dialFault(reader, caller, destination), await dialLoss(reader, caller, destination)];
  const [fault] = ranked(faults.filter((each) => each !== undefined));
  if (fault?.basis === 'observed') return fault;
  const peers = await peersOf(reader, caller, destination.address);
  const delay = await clientDelay(reader, peers, caller, periodBefore(time));
  return ranked([fault, delay].filter((each) => each !== undefined))[0];
}

const nslookupCommand = /\bnslookup /;
const nslookupOfOneName = /\bnslookup (?<name>[a-z][\w.-]*)\s*(?:$|[;&|])/;

/** nslookup also prints NXDOMAIN on its way to an answer, so the name in its command line is checked instead. */
async function explainNxdomain(reader: ClusterReader, caller: Pod, call: FailedConnection): Promise<Cause | undefined> {
  const line = commandLines(caller, call).findLast((each) => nslookupCommand.test(each)) ?? '';
  const host = nslookupOfOneName.exec(line)?.groups?.name;
  if (!host || !call.clientError.host?.startsWith(host)) return undefined;
  const fault = await lookupFault(reader, caller, host);
  if (fault || call.clientError.host !== host || host.includes('.cluster.local')) return fault;
  const evidence = [record(caller, `nslookup got NXDOMAIN for ${host}, without a search domain.`)];
  return dnsCauses.searchDomainsIgnored({ instance: host, value: host, basis: 'inferred', evidence });
}

const commandLines = ({ spec }: Pod, { before }: Pick<FailedConnection, 'before'>) => [
  ...spec.containers.map((each) => argvOf(each).join(' ')),
  ...before,
];

/** Infers the destination from the error line, the node's record of connection attempts and the command line. */
async function destinationOf(
  reader: ClusterReader,
  caller: Pod,
  { clientError, before }: FailedConnection,
): Promise<Destination | undefined> {
  const { host, port } = clientError;
  if (host && port) {
    const isKnownHost = parseIp(host) || isLoopback(host) || (await serviceAt(reader, caller, host));
    if (isKnownHost) return { address: host, port };
  }

  const named = await lastNamed(reader, caller, commandLines(caller, { before }));
  if (clientError.of === 'ping') return named;
  const namedIp = named && (await canonical(reader, caller, named.address));
  if (named?.port && host === namedIp) return named;

  const recent = (await dialled(reader, caller)).filter(({ ageMs }) => ageMs < recentMs);
  // The last command on the screen may not be the one that failed.
  if (!host && recent.length > 0 && !recent.some(({ address }) => address === namedIp)) {
    return recent.length === 1 ? recent[0] : undefined;
  }
  const ip = host && parseIp(host) ? host : namedIp;
  const attempts = recent.filter((each) => (!ip || each.address === ip) && (!port || each.port === port));
  if (attempts.length === 1) return attempts[0];
  if (!host || host === namedIp) return named;
  return { address: host, port: port ?? attempts[0]?.port };
}

/** The IP address behind a name, or the name of a headless Service; undefined for a word that is no known host. */
async function canonical(reader: ClusterReader, caller: Pod, host: string): Promise<string | undefined> {
  if (parseIp(host)) return host;
  if (host === 'localhost') return '127.0.0.1';
  const service = await serviceAt(reader, caller, host);
  return service && (parseIp(service.spec.clusterIP ?? '') ? service.spec.clusterIP : host);
}

const clientCommand = /(?:^Connecting to|^PING|\b(?:wget|curl|nc|telnet|ping)) (?!statistics)(?<args>.*)/;
const httpClient = /\b(?:wget|curl) /;
const wordSeparator = /[\s()'";]+/;
const urlOrHost = /^(?:(?<scheme>https?):\/\/)?(?<host>[\w][\w.-]*)(?::(?<port>\d+))?(?:\/.*)?$/;

/** The destination in the last command that connects somewhere, if it has only one. */
async function lastNamed(
  reader: ClusterReader,
  caller: Pod,
  lines: readonly string[],
): Promise<Destination | undefined> {
  const line = lines.findLast((each) => clientCommand.test(each)) ?? '';
  const args = clientCommand.exec(line)?.groups?.args ?? '';
  const hosts = new Map<string, string>();
  const ports = new Set<number>();
  for (const word of args.split(wordSeparator)) {
    const { scheme, host = '', port } = urlOrHost.exec(word)?.groups ?? {};
    const ip = await canonical(reader, caller, host);
    if (!ip) continue;
    hosts.set(ip, host);
    if (Number(port) > 0) ports.add(Number(port));
    else if (scheme === 'https') ports.add(443);
    else if (httpClient.test(line)) ports.add(80);
  }
  const [address] = hosts.values();
  if (!address || hosts.size > 1) return undefined;
  return { address, port: ports.size === 1 ? [...ports][0] : undefined };
}
