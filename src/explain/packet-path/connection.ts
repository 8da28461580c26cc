// Follows a connection's packets from node to node, through a userspace proxy, and back.

import { flowOf, ipOf, type Packet, portOf, tcpFlags } from '../../nodes/network/packets.ts';
import { type Evidence, type Finding, hasData, headerOf, reversed } from './evidence.ts';
import { references } from './names.ts';
import type { Traversal } from './nftrace.ts';
import { crossNode } from './node-hops.ts';
import { crossWire } from './wire-hops.ts';

/** A packet is followed through at most this many nodes, in case of a routing loop. */
const maxNodes = 8;

/** The path of one packet, from the process that sent it. */
interface Journey {
  hops: Finding[];
  /** Unset if the packet was lost. */
  arrival?: { node: string; packet: Packet; to: 'pod' | 'process' | 'proxy' };
}

/** One of the connections that a proxy joins, by its first packet. */
interface Leg extends Journey {
  start: Traversal;
}

export interface Connection {
  request: Finding[];
  reply: Finding[];
  /** The packet that failed was not the first of its direction. */
  failedLater: boolean;
  notes: string[];
}

/** What the client saw: the exchange completed, or it timed out, or the peer ended it. */
export type Outcome = { completed: true } | { completed: false; timedOut: boolean; error: string };

const carriesData = ({ first }: Traversal) => hasData(first.packet);

function describePacket({ flags, protocol, length }: Packet): string {
  if (flags & tcpFlags.SYN) return flags & tcpFlags.ACK ? 'a SYN-ACK' : 'a SYN';
  return `a ${protocol} packet of ${length} bytes`;
}

export class Follower {
  /** Every form in which the followed packets appeared. */
  readonly flows = new Set<string>();
  readonly #evidence: Evidence;

  constructor(evidence: Evidence) {
    this.#evidence = evidence;
  }

  /** Undefined if no packet from `client` reached the node. */
  connection(node: string, client: string, outcome: Outcome): Connection | undefined {
    const start = this.#evidence.traversalsOn(node).find(({ first }) => first.packet.source === client);
    if (!start) return undefined;
    const notes: string[] = [];
    const legs = this.#legs(start, notes);
    const request = [this.#endHop(node, start.first.packet, 'source'), ...legs.flatMap(({ hops }) => hops)];
    const { arrival } = legs.at(-1) as Leg;
    const result = { request, reply: [], failedLater: false, notes };
    if (!arrival) return result;

    const server = request.at(-1) as Finding;
    const fail = (failure: 'timed-out' | 'refused', text: string, more?: Pick<Finding, 'inferred'>) => {
      request[request.length - 1] = { ...server, description: `${server.description} ${text}`, failure, ...more };
      return result;
    };
    // Without endpoints, the proxy closes a TCP connection.
    if (arrival.to === 'proxy') {
      const tcpTimedOut = !outcome.completed && outcome.timedOut && arrival.packet.protocol === 'TCP';
      if (tcpTimedOut) return fail('timed-out', 'It does not connect to an endpoint.');
      return fail('refused', 'It has no endpoint to connect to.', { inferred: true });
    }

    const [answer] = this.#replies(arrival);
    if (!answer) return fail('timed-out', 'No reply follows.');
    if (answer.first.packet.flags & tcpFlags.RST) {
      this.#follow(answer);
      return fail(
        'refused',
        `Nothing listens on port ${portOf(arrival.packet.destination)}, so the kernel replies with a TCP reset.`,
      );
    }
    if (outcome.completed) {
      const reply = this.#returnPath(legs, carriesData);
      return { ...result, reply };
    }

    const isLost = (traversal: Traversal) => !this.#follow(traversal).arrival;
    const lostReply = this.#returnPath(legs, isLost);
    const lost = lostReply.at(-1);
    if (lost?.failure) {
      const flags = lost.packet?.flags;
      const failedLater = flags !== undefined && !flags.includes('SYN');
      return { ...result, reply: lostReply, failedLater };
    }

    const sent = this.#evidence.sentLike(node, start.first.packet);
    const lostData = sent.find((each) => carriesData(each) && isLost(each));
    if (lostData) {
      const hops = [this.#endHop(node, lostData.first.packet, 'source'), ...this.#follow(lostData).hops];
      return { ...result, request: hops, failedLater: true };
    }
    if (arrival.packet.protocol === 'UDP') {
      return fail('timed-out', 'It replies, but only after the client has timed out.');
    }
    return outcome.timedOut
      ? fail('timed-out', 'The connection is accepted, but no complete response follows in time.')
      : fail('refused', `The connection is accepted, but the request fails: ${outcome.error}.`);
  }

  #follow(start: Traversal): Journey {
    const hops: Finding[] = [];
    let traversal: Traversal | undefined = start;
    for (let count = 0; traversal && count < maxNodes; count++) {
      const { node, steps, last }: Traversal = traversal;
      for (const { packet } of steps) this.flows.add(flowOf(packet));
      const { hops: within, exit } = crossNode(this.#evidence, traversal);
      hops.push(...within);
      if (!exit) break;
      if (exit.to !== 'device') return { hops, arrival: { node, packet: last.packet, to: exit.to } };
      const { hops: between, next } = crossWire(this.#evidence, node, exit.device, last.packet);
      hops.push(...between);
      traversal = next;
    }
    return { hops };
  }

  /** The hops of each leg end with the process that received it. */
  #legs(start: Traversal, notes: string[]): Leg[] {
    const { hops, arrival } = this.#follow(start);
    if (!arrival) return [{ start, hops }];
    const { node, packet, to } = arrival;
    if (to !== 'proxy') return [{ start, arrival, hops: [...hops, this.#endHop(node, packet, 'destination')] }];

    const { names } = this.#evidence;
    const serviceHop = hops.findLast(({ kind }) => kind === 'service');
    const service = names.service(serviceHop?.before?.destination ?? '');
    const isEndpoint = (endpoint: string) => names.slices(service, endpoint).length > 0;
    const second = this.#secondConnection(start, arrival, isEndpoint, notes);
    const next = second?.first.packet;
    const opens = next ? ` It opens a second connection, from ${next.source} to the endpoint ${next.destination}.` : '';
    const proxy: Finding = {
      kind: 'proxy',
      node,
      label: 'kube-proxy',
      description: `kube-proxy accepts the connection itself, at port ${portOf(packet.destination)}.${opens}`,
      packet: headerOf(next ?? packet),
      ...(next && { before: headerOf(packet) }),
      objects: [
        ...references('Service', service),
        ...references('EndpointSlice', ...names.slices(service, next?.destination)),
      ],
    };
    return [{ start, arrival, hops: [...hops, proxy] }, ...(second ? this.#legs(second, notes) : [])];
  }

  /** Among the connections that the node opened afterwards, the one that carries as many bytes as the client's. */
  #secondConnection(
    start: Traversal,
    { node, packet }: { node: string; packet: Packet },
    isEndpoint: (address: string) => boolean,
    notes: string[],
  ) {
    const evidence = this.#evidence;
    const firstLength = ({ node, first }: Traversal) =>
      evidence.sentLike(node, first.packet).find(carriesData)?.first.packet.length;
    const opensConnection = ({ first }: Traversal) =>
      first.point === 'created' &&
      first.packet.protocol === packet.protocol &&
      first.packet.flags === packet.flags &&
      isEndpoint(first.packet.destination);

    const all = evidence.traversalsOn(node);
    const arrivalIndex = all.findIndex(({ last }) => last.packet === packet);
    const opened = all.slice(arrivalIndex + 1).filter(opensConnection);
    const matching = opened.filter((each) => firstLength(each) === firstLength(start));
    // A connection that was never established carried nothing.
    const candidates = matching.length > 0 ? matching : opened.filter((each) => firstLength(each) === undefined);
    if (matching.length > 1 && packet.protocol === 'TCP') {
      notes.push(`kube-proxy on ${node} opened several connections that look alike. The first one is shown.`);
    }
    return candidates[0];
  }

  #replies({ node, packet }: { node: string; packet: Packet }): Traversal[] {
    return this.#evidence.sentLike(node, reversed(packet));
  }

  /** Follows one reply on each leg, from the server to the client: a preferred one, or else the first. */
  #returnPath(legs: Leg[], isPreferred: (reply: Traversal) => boolean): Finding[] {
    const hops: Finding[] = [];
    for (const leg of legs.toReversed()) {
      const replies = leg.arrival ? this.#replies(leg.arrival) : [];
      const reply = replies.find(isPreferred) ?? replies[0];
      if (!reply) break;
      const { node, first } = reply;
      const description =
        "kube-proxy reads the reply from its connection to the endpoint, and writes it to the client's.";
      const proxy: Finding = { kind: 'proxy', node, label: 'kube-proxy', description, packet: headerOf(first.packet) };
      const { hops: replyHops, arrival } = this.#follow(reply);
      hops.push(hops.length > 0 ? proxy : this.#endHop(node, first.packet, 'source'), ...replyHops);
      if (!arrival) break;
      if (leg === legs[0]) hops.push(this.#endHop(arrival.node, arrival.packet, 'destination'));
    }
    return hops;
  }

  /** The pod, or the process on the node's own network, at one end of a packet. */
  #endHop(node: string, packet: Packet, end: 'source' | 'destination'): Finding {
    const pod = this.#evidence.names.pod(packet[end]);
    const subject = pod ? `Pod ${pod.metadata.name}` : `The host ${ipOf(packet[end])} on ${node}`;
    const what = describePacket(packet);
    return {
      kind: 'pod',
      node,
      label: pod?.metadata.name ?? packet[end],
      description:
        end === 'source'
          ? `${subject} sends ${what} to ${packet.destination}.`
          : `${subject} receives ${what} from ${packet.source}.`,
      packet: headerOf(packet),
      objects: pod ? references('Pod', pod) : [{ kind: 'Node', name: node }],
    };
  }
}
