// Parses the output of `nft monitor trace` into the traversals of packets through one node's netfilter hooks.

import { captureTable } from '../../cri/v86/capture/protocol.ts';
import { type Packet, tcpFlags } from '../../network/packets.ts';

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
  /** The name of one of the capture's own chains (src/cri/v86/capture/rules.ts). */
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

function parseFlags(text = '0'): number {
  const names: Record<string, number> = tcpFlags;
  return Number(text) || text.split(/\W+/).reduce((all, name) => all | (names[name.toUpperCase()] ?? 0), 0);
}

function parseStep(text: string): Step | undefined {
  const field = (name: string) => new RegExp(`(?:^| )${name} "?([^\\s"]+)`).exec(text)?.[1];
  const protocol = ['tcp', 'udp'].find((name) => field(`${name} sport`));
  if (!protocol || !field('ip saddr')) return undefined;
  const packet: Packet = {
    protocol: protocol === 'tcp' ? 'TCP' : 'UDP',
    source: `${field('ip saddr')}:${field(`${protocol} sport`)}`,
    destination: `${field('ip daddr')}:${field(`${protocol} dport`)}`,
    id: Number(field('ip id')),
    length: Number(field('ip length')),
    flags: parseFlags(field('tcp flags ==')),
  };
  return { packet, ttl: Number(field('ip ttl')), iif: field('iif'), oif: field('oif'), rules: [] };
}

/** NAT rewrites one end of a packet at a time. */
const continues = (a: Packet, b: Packet) =>
  a.id === b.id && a.length === b.length && (a.source === b.source || a.destination === b.destination);

/**
 * Steps are joined by their packet, because the kernel's trace ID changes within a traversal and is reused. `table` is
 * the capture's own.
 */
export function parseTraversals(node: string, lines: readonly string[], ownTable: string): Traversal[] {
  const traversals: Traversal[] = [];
  const current = new Map<string, Step | undefined>();
  for (const line of lines) {
    const [, id = '', family, table = '', chain = '', type, text = ''] =
      /^trace id (\w+) (\w+) (\S+) (\S+) (packet:|rule|policy) (.*)/.exec(line) ?? [];
    if (table.startsWith(captureTable) && (table !== ownTable || type !== 'packet:')) continue;
    if (type === 'packet:') {
      const step = parseStep(text);
      current.set(id, step);
      if (!step) continue;
      // A packet that is not yet traced is first printed in the regular chain that selects it.
      const entry = family === 'bridge' ? 'bridge-in' : step.iif ? 'received' : 'created';
      if (table === ownTable) step.point = /^(own|others)$/.test(chain) ? entry : chain;
      const open = traversals.findLast(({ last }) => continues(last.packet, step.packet));
      const begins =
        step.point === 'received' ? open?.last.point !== 'bridge-in' : /^(bridge-in|created)$/.test(step.point ?? '');
      if (begins || !open) traversals.push({ node, steps: [step], first: step, last: step });
      else {
        open.steps.push(step);
        open.last = step;
      }
    } else if (type === 'rule') {
      const [, rule = text, verdict = ''] = /^(.*) \(verdict (.*)\)$/.exec(text) ?? [];
      current.get(id)?.rules.push({ table, chain, text: rule, verdict });
    } else if (text.startsWith('drop'))
      current.get(id)?.rules.push({ table, chain, text: 'policy drop', verdict: 'drop' });
  }
  return traversals;
}
