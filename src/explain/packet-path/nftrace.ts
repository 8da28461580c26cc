// Parses the output of `nft monitor trace` into the traversals of packets through one node's netfilter hooks.

import { type Packet, tcpFlags } from '../../nodes/network/packets.ts';
import { captureTable } from '../../nodes/v86/capture/protocol.ts';

/** A rule that matched, or a chain's drop policy. */
export interface MatchedRule {
  table: string;
  chain: string;
  text: string;
  /** "accept", "drop", "jump CHAIN". */
  verdict: string;
}

/** One base chain, with the packet as it entered. */
export interface Step {
  /** The name of one of the capture's own chains (src/nodes/v86/capture/rules.ts). */
  point?: string;
  packet: Packet;
  ttl: number;
  iif?: string | undefined;
  oif?: string | undefined;
  rules: MatchedRule[];
}

/** One packet, from when the node received or created it until it left, was delivered or was dropped. */
export interface Traversal {
  node: string;
  steps: Step[];
  first: Step;
  last: Step;
}

const traceLine =
  /^trace id (?<id>\w+) (?<family>\w+) (?<table>\S+) (?<chain>\S+) (?<type>packet:|rule|policy) (?<text>.*)/;
const ruleWithVerdict = /^(?<rule>.*) \(verdict (?<verdict>.*)\)$/;

/** nft prints TCP flags as a number or by name. */
function parseFlags(text = '0'): number {
  const numeric = Number(text);
  if (numeric) return numeric;

  const bits: Record<string, number> = tcpFlags;
  let flags = 0;
  for (const name of text.split(/\W+/)) flags |= bits[name.toUpperCase()] ?? 0;
  return flags;
}

function parseStep(text: string): Step | undefined {
  /** The word after `name`, without its quotes. */
  const field = (name: string) => new RegExp(`(?:^| )${name} "?([^\\s"]+)`).exec(text)?.[1];
  const protocol = ['tcp', 'udp'].find((name) => field(`${name} sport`));
  if (!protocol || !field('ip saddr')) return undefined;
  const endpoint = (addressField: string, portField: string) => `${field(addressField)}:${field(portField)}`;
  const packet: Packet = {
    protocol: protocol === 'tcp' ? 'TCP' : 'UDP',
    source: endpoint('ip saddr', `${protocol} sport`),
    destination: endpoint('ip daddr', `${protocol} dport`),
    id: Number(field('ip id')),
    length: Number(field('ip length')),
    flags: parseFlags(field('tcp flags ==')),
  };
  return { packet, ttl: Number(field('ip ttl')), iif: field('iif'), oif: field('oif'), rules: [] };
}

/** NAT rewrites one end of a packet at a time. */
const continues = (a: Packet, b: Packet) =>
  a.id === b.id && a.length === b.length && (a.source === b.source || a.destination === b.destination);

function capturePointOf(step: Step, family: string | undefined, chain: string): string {
  // A packet that is not yet traced is first printed in the regular chain that selects it.
  const isSelectingChain = chain === 'own' || chain === 'others';
  if (!isSelectingChain) return chain;
  if (family === 'bridge') return 'bridge-in';
  return step.iif ? 'received' : 'created';
}

function beginsTraversal({ point }: Step, previous: Step): boolean {
  if (point === 'received') return previous.point !== 'bridge-in';
  return point === 'bridge-in' || point === 'created';
}

/** Appends the step to its packet's traversal, or starts a new one. */
function addStep(traversals: Traversal[], node: string, step: Step): void {
  const open = traversals.findLast(({ last }) => continues(last.packet, step.packet));
  if (!open || beginsTraversal(step, open.last)) {
    traversals.push({ node, steps: [step], first: step, last: step });
    return;
  }
  open.steps.push(step);
  open.last = step;
}

/**
 * Steps are joined by their packet, because the kernel's trace ID changes within a traversal and is reused. `ownTable`
 * is this capture's table.
 */
export function parseTraversals(node: string, lines: readonly string[], ownTable: string): Traversal[] {
  const traversals: Traversal[] = [];
  const current = new Map<string, Step | undefined>();
  for (const line of lines) {
    const { id = '', family, table = '', chain = '', type, text = '' } = traceLine.exec(line)?.groups ?? {};
    const isOwnPacket = table === ownTable && type === 'packet:';
    if (table.startsWith(captureTable) && !isOwnPacket) continue;

    if (type === 'packet:') {
      const step = parseStep(text);
      current.set(id, step);
      if (!step) continue;
      if (isOwnPacket) step.point = capturePointOf(step, family, chain);
      addStep(traversals, node, step);
    } else if (type === 'rule') {
      const { rule = text, verdict = '' } = ruleWithVerdict.exec(text)?.groups ?? {};
      current.get(id)?.rules.push({ table, chain, text: rule, verdict });
    } else if (text.startsWith('drop')) {
      current.get(id)?.rules.push({ table, chain, text: 'policy drop', verdict: 'drop' });
    }
  }
  return traversals;
}
