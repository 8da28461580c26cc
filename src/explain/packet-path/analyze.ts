// Turns the observations of one capture into a PacketPath: a pure function.

import { statusText } from '../../base/lib/http/status-text.ts';
import { isStartingSlowly } from '../../kubernetes/api/slow-start.ts';
import { flowOf, ipOf } from '../../nodes/network/packets.ts';
import {
  type CaptureFilter,
  captureTable,
  type Lookup,
  type NodeObservations,
  type ProbeResult,
} from '../../nodes/v86/capture/protocol.ts';
import { explainAddons } from '../addons/registry.ts';
import { formatList } from '../explanation.ts';
import { type Connection, Follower, type Outcome } from './connection.ts';
import { Evidence, type Finding, formatConntrack, type Outage } from './evidence.ts';
import type { Hop, PacketPath, PathRequest } from './model.ts';
import { type ClusterObjects, Names, references } from './names.ts';
import { encodePcap, truncatedRecord } from './pcap.ts';

export interface Observations {
  request: PathRequest;
  /** The pod's node. */
  node: string;
  /** When the capture ended, in cluster milliseconds. */
  time: number;
  filter: CaptureFilter;
  probe: ProbeResult;
  nodes: Record<string, NodeObservations>;
  /** Why each of the other nodes was not observed: "is powered off". */
  unobserved: Record<string, string>;
  outage: Outage;
}

interface Context extends Observations {
  names: Names;
  follower: Follower;
  notes: string[];
  sidecarNotes: string[];
}

const inPhase = (phase: Hop['phase'], findings: Finding[]): Hop[] => findings.map((each) => ({ phase, ...each }));

function answerOf({ addresses, rcode }: Lookup): string {
  if (addresses.length > 0) return formatList(addresses);
  if (rcode === 'NOERROR') return 'no A record';
  return rcode ?? 'no response';
}

function lookupHops(
  { node, probe, names, follower }: Context,
  host: string,
  lookup: Lookup,
  isLast: boolean,
): Finding[] {
  const { name, client, server, rcode, addresses } = lookup;
  const outcome: Outcome = rcode ? { completed: true } : { completed: false, timedOut: true, error: 'timeout' };
  const path = follower.connection(node, client, outcome);
  const lastHop = path?.request.at(-1);
  const responder = rcode && lastHop?.kind === 'pod' ? lastHop : undefined;
  const by = responder ? ` (${responder.label} on ${responder.node})` : '';
  const answer = answerOf(lookup);
  const failed = isLast && !probe.address;
  const searchDomain = name.slice(host.length + 1).replace(/\.$/, '');
  const hop: Finding = {
    kind: 'lookup',
    node,
    label: `${name}: ${answer}`,
    description: server
      ? `The pod queries the name server ${ipOf(server)}${by} for ${name}, and gets ${answer}.`
      : `The pod has not sent its query for ${name}.`,
    lookup: { host, ...(searchDomain && { searchDomain }), ...(rcode && { response: answer }) },
    packet: { protocol: 'UDP', source: client, destination: server },
    objects: [...references('Service', names.service(addresses[0] ?? server)), ...(responder?.objects ?? [])],
  };
  if (!failed) return [hop];
  if (rcode) return [{ ...hop, failure: 'not-found' }];
  return path ? [hop, ...path.request, ...path.reply] : [{ ...hop, failure: 'timed-out' }];
}

function dnsHops(context: Context, host: string): Finding[] {
  const { node, probe } = context;
  if (probe.lookups.length > 0) {
    return probe.lookups.flatMap((lookup, i) => lookupHops(context, host, lookup, i === probe.lookups.length - 1));
  }
  if (probe.address === host) return [];
  const hop = { kind: 'lookup', node } as const;
  if (!probe.address) {
    const description = probe.timedOut ? 'No DNS query was sent.' : `No DNS query was sent: ${probe.error}.`;
    const failure = probe.timedOut ? 'timed-out' : 'not-found';
    return [{ ...hop, label: `${host}: not resolved`, description, failure }];
  }
  return [
    {
      ...hop,
      label: `${host}: ${probe.address}`,
      description: `The pod's /etc/hosts lists ${host}, so no DNS query is sent.`,
    },
  ];
}

function clientFailure({ error, timedOut, connected }: ProbeResult): Pick<Hop, 'failure'> {
  if (error === undefined) return {};
  if (timedOut) return { failure: 'timed-out' };
  if (connected || /refused/i.test(error)) return { failure: 'refused' };
  // Any other error is the kernel's own report, such as that of a failed ARP request.
  return { failure: 'dropped' };
}

const conntrackPorts = / dport=(?<dialled>\d+) .* sport=(?<replying>\d+) /;

/** The conntrack entry of a connection that was redirected to another port. */
function findRedirect(conntrack: readonly string[]) {
  for (const entry of conntrack) {
    const ports = conntrackPorts.exec(entry)?.groups;
    if (ports && ports.dialled !== ports.replying) return { entry, port: ports.replying };
  }
  return undefined;
}

/** Describes a connection none of whose packets reached the pod's veth pair. */
function withinPod({ request, node, probe, filter, names, sidecarNotes }: Context): Connection {
  const common = { node, objects: references('Pod', names.pod(filter.podIp)) };
  const pod: Finding = {
    ...common,
    kind: 'pod',
    label: request.pod,
    description: `Pod ${request.pod} connects to ${probe.address}.`,
  };
  const failure = clientFailure(probe);
  const error = probe.error && !probe.timedOut ? ` The client reports: ${probe.error}.` : '';
  const result = { reply: [], failedLater: false };

  const redirect = findRedirect(probe.conntrack);
  if (!redirect) {
    const description = `${pod.description} No packet of this connection leaves the pod.${error}`;
    return { ...result, request: [{ ...pod, description, ...failure }], notes: [] };
  }

  const description = `A rule inside the pod redirects the connection to its sidecar proxy, at port ${redirect.port}.${error}`;
  const note =
    'The path ends at the sidecar, and the result is what the sidecar returned. It forwards requests over its own pooled connections, which are not followed. To see the network path, trace from a pod without a sidecar.';
  sidecarNotes.push(note);
  const rules = [formatConntrack(redirect.entry)];
  return {
    ...result,
    request: [pod, { ...common, kind: 'proxy', isSidecar: true, label: 'Sidecar', description, rules, ...failure }],
    notes: [note],
  };
}

function summarizeFailure(last: Hop, connection: Connection | undefined): string {
  let stage = '';
  if (last.phase === 'dns') {
    stage = 'The DNS lookup failed. ';
  } else if (connection?.failedLater && last.failure === 'dropped') {
    stage = 'The handshake succeeded, but data was lost. ';
  }

  if (last.kind === 'router') return stage + last.description;
  const place = last.node ? ` on ${last.node}` : ' at the switch';
  if (last.failure === 'timed-out') return `${stage}Timed out${place}, but no drop was observed. ${last.description}`;
  const verdict = last.failure === 'refused' ? 'Refused' : 'Dropped';
  return `${stage}${verdict}${place}. ${last.description}`;
}

function describePeer(connection: Connection | undefined): string | undefined {
  const server = connection?.request.at(-1);
  const pod = server?.objects?.find(({ kind }) => kind === 'Pod');
  if (server?.isSidecar) return `the sidecar of pod ${pod?.name}`;
  if (server?.kind !== 'pod' || server === connection?.request[0]) return undefined;
  const location = `${server.label} on ${server.node}`;
  return pod ? `pod ${location}` : location;
}

function summarize({ probe }: Context, hops: Hop[], connection: Connection | undefined): string {
  const last = hops.at(-1);
  if (last?.failure === 'not-found') {
    const answered = probe.lookups.filter(({ rcode }) => rcode);
    const answers = answered.map((lookup) => `${answerOf(lookup)} for ${lookup.name}`);
    return `The name was not resolved: ${formatList(answers) || probe.error}.`;
  }
  if (last?.failure) return summarizeFailure(last, connection);
  if (probe.error) return `The connection failed: ${probe.error}.`;
  const peer = describePeer(connection) ?? probe.address;
  return probe.status ? `${probe.status} ${statusText(probe.status)} from ${peer}.` : `Connected to ${peer}.`;
}

function connectionOf(context: Context, hasRequest: boolean): Connection {
  const { node, probe, filter, follower, notes } = context;
  const { error, timedOut } = probe;
  const outcome: Outcome = error === undefined ? { completed: true } : { completed: false, timedOut, error };
  const connection = follower.connection(node, `${filter.podIp}:${filter.port}`, outcome) ?? withinPod(context);
  notes.push(...connection.notes);
  const hops = connection.reply.length > 0 ? connection.reply : connection.request;
  // A userspace proxy completes the handshake whatever happens behind it, so only a response proves success.
  const isProven = !error && (hasRequest || !connection.request.some(({ kind }) => kind === 'proxy'));
  if (isProven && hops.at(-1)?.failure) {
    hops.pop();
    notes.push(
      'The connection succeeded, but its path is incomplete: the packet that was followed was lost or not observed, and a retransmission arrived.',
    );
  }
  return connection;
}

export function analyze(
  observations: Observations,
  target: { host: string; http?: object },
  objects: ClusterObjects,
): PacketPath {
  const { request, probe, filter, nodes, unobserved } = observations;
  const names = new Names(objects);
  const evidence = new Evidence(nodes, `${captureTable}${filter.port}`, names, observations.outage);
  const follower = new Follower(evidence);
  const notes = Object.entries(unobserved).map(([node, reason]) => `${node} ${reason}, so nothing was observed there.`);
  const sidecarNotes: string[] = [];
  const context = { ...observations, names, follower, notes, sidecarNotes };

  const lookups = dnsHops(context, target.host);
  const connection = probe.address ? connectionOf(context, target.http !== undefined) : undefined;
  const hops = [
    ...inPhase('dns', lookups),
    ...inPhase('request', connection?.request ?? []),
    ...inPhase('reply', connection?.reply ?? []),
  ].map((hop) => {
    const rack = hop.node && names.rack(hop.node);
    return rack ? { ...hop, rack } : hop;
  });

  const serverHop = connection?.request.findLast(({ kind }) => kind === 'pod');
  const server = names.pod(serverHop?.packet?.destination ?? '');
  if (server && explainAddons.some(({ proxy }) => proxy?.typeOf(server) === 'sidecar')) {
    const note = `Pod ${server.metadata.name} has a sidecar, which receives its connections. What happens inside the pod is not shown.`;
    notes.push(note);
    sidecarNotes.push(note);
  }
  if (server && probe.error && isStartingSlowly(server)) {
    notes.push(
      `Pod ${server.metadata.name} is starting slowly because it is emulated, so it may not serve requests yet.`,
    );
  }
  for (const [node, { truncated }] of Object.entries(nodes)) {
    if (truncated) notes.push(`The capture on ${node} reached its size limit, so hops or packets may be missing.`);
  }

  const frames = evidence.frames.filter(
    ({ sent, quoted, packet }) => (sent || quoted) && follower.flows.has(flowOf(packet)),
  );
  const headers = nodes[observations.node]?.headers ?? [];
  return {
    request,
    succeeded: probe.error === undefined && !hops.at(-1)?.failure,
    summary: summarize(context, hops, connection),
    hops,
    notes,
    sidecarNotes,
    client: probe,
    pcap: encodePcap([...frames, ...headers.map((bytes) => truncatedRecord(bytes, observations.time))]),
  };
}
