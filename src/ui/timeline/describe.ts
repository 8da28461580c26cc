// Short descriptions of trace events, and their importance in the timeline.

import { addonNamespaces, isSystemNamespace } from '../../addons/system-namespaces.ts';
import type { Json } from '../../env/env.ts';
import { isPreemption } from '../../explain/narrate/narrate.ts';
import { isDecision } from '../../trace/decisions.ts';
import { isYours, type TraceEvent, type UnplacedEvent } from '../../trace/event.ts';
import { displayIntent } from '../../trace/intent.ts';

/**
 * 'main': a change or decision. 'own': the same, for system components. 'detail': an intermediate or redundant
 * step. 'heartbeat': periodic activity.
 */
type Weight = 'main' | 'own' | 'detail' | 'heartbeat';

/** Background activity: a Lease renewal, a status update, a no-op reconcile, or a step for a system component. */
export type BackgroundKind = 'renewal' | 'report' | 'check' | 'own';

export function weightOf(event: UnplacedEvent): Weight {
  const kind = event.subject?.kind;
  if (event.gate === 'leader') return 'main';
  if (kind === 'Lease' || event.gate === 'raft send') return 'heartbeat';
  if (event.gate === 'raft') return /^be (?!follower)/.test(event.will ?? '') ? 'main' : 'heartbeat';
  if (event.gate === 'request') return resourceOf(event) === 'leases' ? 'heartbeat' : 'detail';
  if (isDetail(event)) return 'detail';
  const { namespace = '', name = '' } = event.subject ?? {};
  if (event.gate === 'reconcile' && /^(give|tell) Node /.test(event.will ?? '')) return 'own';
  if (event.will?.startsWith('delete all content of ')) return 'main';
  return !isYours(event) && (isSystemNamespace(namespace) || (kind === 'Namespace' && name !== '')) ? 'own' : 'main';
}

function isDetail(event: UnplacedEvent): boolean {
  const { gate, will = 'nothing', subject } = event;
  switch (gate) {
    case 'committed':
      return !isYours(event) && !needsOwnRow(event) && !isPreemption(event);
    case 'write':
    case 'dequeue':
    case 'schedule failed':
    case 'watch event':
      return true;
    case 'sync pod':
      return will === 'nothing';
    case 'reconcile':
      // Legacy Endpoints duplicate the EndpointSlices.
      return (
        !isDecision(event) || will.includes(' Endpoints ') || subject?.kind === 'ResourceQuota' || isNewNode(event)
      );
    case 'schedule':
      // then the scheduler binds it
      return will.startsWith('bind to ');
    case 'runtime':
      return !/^(pull|do without) /.test(will);
    case 'process':
      return will.startsWith('start');
    default:
      return false;
  }
}

/** A new node starts with the not-ready taint, so keeping it is not worth a row. */
function isNewNode({ will = '', saw }: UnplacedEvent): boolean {
  const taint = 'node.kubernetes.io/not-ready:NoSchedule';
  return will.startsWith('taint Node ') && will.includes(taint) && [plain(saw)?.['taints']].flat().includes(taint);
}

/** Whether a write needs its own row. Most follow from a decision that already has one. */
function needsOwnRow(event: UnplacedEvent): boolean {
  const { user, verb } = plain(event.detail) ?? {};
  const kind = event.subject?.kind;
  if (kind === 'Event' || /^\w+ \w+\//.test(event.will ?? '')) return false;
  if (String(user).startsWith('system:node:'))
    return (kind === 'Node' && verb === 'create') || (kind === 'Pod' && verb === 'delete');
  if (addonNamespaces.some((namespace) => String(user).startsWith(`system:serviceaccount:${namespace}:`))) return false;
  return !String(user).startsWith('system:') || String(user).startsWith('system:serviceaccount:');
}

export function backgroundKindOf(event: UnplacedEvent): BackgroundKind | undefined {
  const { gate, will = 'nothing', subject } = event;
  if (gate === 'committed' && subject?.kind === 'Lease') return 'renewal';
  if (gate === 'committed' && /^\w+ \w+\/status /.test(will)) return 'report';
  if ((gate === 'sync pod' || gate === 'reconcile') && will === 'nothing') return 'check';
  return weightOf(event) === 'own' ? 'own' : undefined;
}

const changes: Record<string, string> = { ADDED: 'added', MODIFIED: 'modified', DELETED: 'deleted' };

/** Describes an event's action and subject. */
export function describeEvent(event: UnplacedEvent): string {
  const subject = subjectOf(event);
  const will = event.will && displayIntent(event.will);
  switch (event.gate) {
    case 'watch event': {
      const type = plain(event.saw)?.['type'];
      return `sees ${subject} ${changes[String(type)] ?? ''}`.trim();
    }
    case 'dequeue': {
      const queue = wordOf(event, 'controller')?.replace(/-controller$/, '');
      const key = wordOf(event, 'key');
      if (queue && key) return `the ${queue} controller dequeues ${key}`;
      return will ? `${will}: ${subject}` : `dequeues ${subject}`;
    }
    case 'container': {
      const pid = plain(event.detail)?.['pid'];
      return typeof pid === 'number' && pid > 0 ? `${will} as process ${pid}` : (will ?? subject);
    }
    case 'raft': {
      const detail = plain(event.detail);
      if (will) return will;
      return detail ? `${String(detail['role'] ?? 'member')}, commit index ${String(detail['commit'] ?? '?')}` : '';
    }
    default:
      return will ?? subject;
  }
}

/** Secondary text after the description: the object, unless already named, and the resulting revision. */
export function detailsOf(event: UnplacedEvent): string {
  const subject = event.subject;
  const parts: string[] = [];
  if (subject && subject.name !== event.component && !describeEvent(event).includes(subject.name))
    parts.push(subjectOf(event));
  if (event.gate === 'committed' && subject?.resourceVersion) parts.push(`revision ${subject.resourceVersion}`);
  return parts.join(', ');
}

/** Time since the first step of a chain: "0 ms", "1.2 s", "74 s". */
export function sinceOf(milliseconds: number): string {
  const ms = Math.max(0, milliseconds);
  if (ms < 1000) return `${Math.round(ms)} ms`;
  return ms < 10_000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms / 1000)} s`;
}

/** "Pod default/web-1", or ''. */
export function subjectOf(event: UnplacedEvent): string {
  const subject = event.subject;
  if (!subject) return '';
  return `${subject.kind} ${subject.namespace ? `${subject.namespace}/` : ''}${subject.name}`;
}

/** The event as its component recorded it: "kube-scheduler-1 bind: bind to node-1, Pod default/web-1, revision 7". */
export function recordOf(event: UnplacedEvent): string {
  const what = [describeEvent(event), detailsOf(event)].filter(Boolean).join(', ');
  return `${event.component} ${event.gate}: ${what}`;
}

/** One line of text for an event, for filters and screen users. */
export function lineOf(event: UnplacedEvent): string {
  return [event.component, event.gate, subjectOf(event), describeEvent(event)].filter(Boolean).join(' ');
}

/** Reduces a chain to its changes and decisions, and how each component observed them. */
export function keyEventsOf(
  chain: readonly TraceEvent[],
  causesOf: (event: TraceEvent) => readonly TraceEvent[],
): TraceEvent[] {
  const within = new Set(chain);
  const retained = new Set(chain.filter((event, i) => i === 0 || i === chain.length - 1 || weightOf(event) === 'main'));
  const seen = new Set<TraceEvent>();
  const open = [...retained];
  for (let next = open.pop(); next; next = open.pop()) {
    for (const cause of causesOf(next)) {
      if (seen.has(cause) || retained.has(cause) || !within.has(cause)) continue;
      seen.add(cause);
      if (cause.gate === 'watch event') retained.add(cause);
      open.push(cause);
    }
  }
  return chain.filter((event) => retained.has(event));
}

function plain(value: Json | undefined): Readonly<Record<string, Json>> | undefined {
  return value && typeof value === 'object' && !Array.isArray(value) ? value : undefined;
}

function wordOf(event: UnplacedEvent, name: string): string | undefined {
  const value = plain(event.detail)?.[name];
  return typeof value === 'string' ? value : undefined;
}

function resourceOf(event: UnplacedEvent): string | undefined {
  const resource = plain(plain(event.detail)?.['objectRef'])?.['resource'];
  return typeof resource === 'string' ? resource : undefined;
}
