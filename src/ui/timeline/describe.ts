// Short descriptions of trace events, and their importance in the timeline.

import { addonNamespaces, isSystemNamespace } from '../../addons/system-namespaces.ts';
import { significanceOf } from '../../base/trace/decisions.ts';
import { isYours, type TraceEvent, type UnplacedEvent } from '../../base/trace/event.ts';
import { observationsOf, userOf, verbOf } from '../../base/trace/fields.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { intentOf, isForEndpoints, isIdle, subresourceOf } from '../../base/trace/intents.ts';
import { isPreemption } from '../../explain/narrate/narrate.ts';

/**
 * 'main': a change or decision. 'own': the same, for system components. 'detail': an intermediate or redundant
 * step. 'heartbeat': periodic activity.
 */
type Weight = 'main' | 'own' | 'detail' | 'heartbeat';

/** Background activity: a Lease renewal, a status update, a no-op reconcile, or a step for a system component. */
export type BackgroundKind = 'renewal' | 'report' | 'check' | 'own';

export function weightOf(event: UnplacedEvent): Weight {
  const kind = event.subject?.kind;
  const significance = significanceOf(event);
  if (event.gate === 'leader') return 'main';
  if (kind === 'Lease' || significance === 'heartbeat') return 'heartbeat';
  if (event.gate === 'raft') return significance === 'main' ? 'main' : 'heartbeat';
  if (event.gate === 'request') return event.detail.objectRef?.resource === 'leases' ? 'heartbeat' : 'detail';
  if (significance === 'setup') return 'own';
  if (isDetail(event, significance)) return 'detail';
  if (intentOf(event, 'deleteContents')) return 'main';
  const { namespace = '', name = '' } = event.subject ?? {};
  const isSystemObject = isSystemNamespace(namespace) || (kind === 'Namespace' && name !== '');
  return isSystemObject && !isYours(event) ? 'own' : 'main';
}

function isDetail(event: UnplacedEvent, significance: ReturnType<typeof significanceOf>): boolean {
  if (event.gate === 'committed') return !isYours(event) && !needsOwnRow(event) && !isPreemption(event);
  return significance === 'detail' || (event.gate === 'reconcile' && isRoutine(event));
}

/** Whether a reconcile is not worth a row, although it changes something. */
function isRoutine(event: UnplacedEvent): boolean {
  // A new node starts with this taint, and keeps it until it is ready.
  const taint = 'node.kubernetes.io/not-ready:NoSchedule';
  const isNewNode =
    intentOf(event, 'taint')?.taints.includes(taint) && [observationsOf(event)['taints']].flat().includes(taint);
  return isNewNode || isForEndpoints(event) || event.subject?.kind === 'ResourceQuota';
}

/** Whether a write needs its own row. Most follow from a decision that already has one. */
function needsOwnRow(event: UnplacedEvent): boolean {
  const user = userOf(event) ?? '';
  const verb = verbOf(event);
  const kind = event.subject?.kind;
  if (kind === 'Event' || subresourceOf(event)) return false;
  if (user.startsWith('system:node:'))
    return (kind === 'Node' && verb === 'create') || (kind === 'Pod' && verb === 'delete');
  if (addonNamespaces.some((namespace) => user.startsWith(`system:serviceaccount:${namespace}:`))) return false;
  return !user.startsWith('system:') || user.startsWith('system:serviceaccount:');
}

export function backgroundKindOf(event: UnplacedEvent): BackgroundKind | undefined {
  const { gate, subject } = event;
  if (gate === 'committed' && subject?.kind === 'Lease') return 'renewal';
  if (gate === 'committed' && subresourceOf(event) === 'status') return 'report';
  if ((gate === 'sync pod' || gate === 'reconcile') && isIdle(event)) return 'check';
  return weightOf(event) === 'own' ? 'own' : undefined;
}

const changes: Record<string, string> = { ADDED: 'added', MODIFIED: 'modified', DELETED: 'deleted' };

/** Describes an event's action and subject. */
export function describeEvent(event: UnplacedEvent): string {
  const subject = subjectOf(event);
  const action = describeIntents(event);
  switch (event.gate) {
    case 'watch event': {
      const type = event.saw.type;
      return `sees ${subject} ${changes[String(type)] ?? ''}`.trim();
    }
    case 'dequeue': {
      const queue = event.detail?.controller?.replace(/-controller$/, '');
      const key = event.detail?.key;
      if (queue && key) return `the ${queue} controller dequeues ${key}`;
      return action ? `${action}: ${subject}` : `dequeues ${subject}`;
    }
    case 'container': {
      const pid = event.detail.pid;
      return typeof pid === 'number' && pid > 0 ? `${action} as process ${pid}` : (action ?? subject);
    }
    case 'raft': {
      const { detail } = event;
      if (action) return action;
      return detail ? `${detail.role}, commit index ${detail.commit}` : '';
    }
    default:
      return action ?? subject;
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
export function formatElapsed(milliseconds: number): string {
  const ms = Math.max(0, milliseconds);
  if (ms < 1000) return `${Math.round(ms)} ms`;
  return ms < 10_000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms / 1000)} s`;
}

/** "Pod default/web-1", or ''. */
export function subjectOf(event: UnplacedEvent): string {
  const subject = event.subject;
  if (!subject) return '';
  const { kind, namespace, name } = subject;
  return namespace ? `${kind} ${namespace}/${name}` : `${kind} ${name}`;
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
