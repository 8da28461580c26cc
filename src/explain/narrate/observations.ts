// Describes what a component observed (the `saw` field of an event) and triggers that are not events. Omits whatever
// the event's own description (narrate.ts) already covers.

import { pluralize } from '../../base/lib/pluralize.ts';
import type { EventAt, UnplacedEvent } from '../../base/trace/event.ts';
import { formatList } from '../explanation.ts';
import { describeReconcileObservations, formatCount } from './controller-observations.ts';
import { describeRejection } from './narrate.ts';

/** What the component saw; '' where there is nothing to add to what it did. */
export function describeObserved(event: UnplacedEvent): string {
  const { gate, saw, detail } = event;
  switch (gate) {
    case 'watch event':
      return saw.type === 'LIST' ? '' : 'Its informer cache reflects the change only from this point on.';
    case 'dequeue':
      return describeSchedulingQueue(saw);
    case 'schedule':
      return describeScores(detail);
    case 'sync pod':
      return describeContainers(saw);
    case 'sync proxy':
      return saw.networkPolicies !== undefined
        ? `The cluster has ${formatCount(saw.networkPolicies, 'NetworkPolicy', 'NetworkPolicies')}.`
        : `The cluster has ${formatCount(saw.services, 'Service')} and ${formatCount(saw.endpointSlices, 'EndpointSlice')}.`;
    case 'leader':
      return `The Lease has changed holder ${pluralize(saw.transitions, 'time')} before.`;
    default:
      return event.saw === undefined ? '' : describeReconcileObservations(event);
  }
}

function describeSchedulingQueue(saw: EventAt<'dequeue'>['saw']): string {
  if (saw?.attempts === undefined) return '';
  const attempt = saw.attempts > 1 ? `This is attempt ${saw.attempts}.` : 'This is the first attempt.';

  const others: string[] = [];
  if (saw.active) others.push(`${saw.active} in the active queue`);
  if (saw.backoff) others.push(`${saw.backoff} in backoff`);
  if (saw.unschedulable) others.push(`${saw.unschedulable} unschedulable`);
  if (saw.gated) others.push(`${saw.gated} gated`);
  if (others.length === 0) return `${attempt} No other pod is queued.`;
  return `${attempt} Other queued pods: ${formatList(others)}.`;
}

function describeScores(detail: EventAt<'schedule'>['detail']): string {
  const { scores = [], rejected = [] } = detail ?? {};
  const sentences: string[] = [];

  // Scores do not matter with a single feasible node.
  const [best, second] = scores;
  if (best && second) {
    const totals = scores.map(({ node, total }) => `${node} ${total}`);
    sentences.push(`Node scores: ${formatList(totals)}.`);
    if (best.total === second.total) sentences.push('Ties are broken at random.');
  }

  const rejections = rejected.map(
    ({ node, reasons = [] }) => `${node} was filtered out (${formatList(reasons.map(describeRejection))})`,
  );
  if (rejections.length > 0) sentences.push(`${formatList(rejections)}.`);
  return sentences.join(' ');
}

const states: Readonly<Record<string, string>> = {
  created: 'has not started yet',
  running: 'runs',
  exited: 'has terminated',
  unknown: 'is in an unknown state',
};

function describeContainers(saw: EventAt<'sync pod'>['saw']): string {
  const { wanted, found = {}, running } = saw ?? {};
  if (running) {
    if (running.length === 0) return 'None of its containers runs.';
    if (running.length === 1) return `Container ${running[0]} still runs.`;
    return `Containers ${formatList(running)} still run.`;
  }

  if (!wanted) return '';
  if (Object.keys(found).length === 0) return 'No container of the pod is on this node yet.';
  const containers = wanted.map((name) => {
    const state = states[found[name] ?? ''] ?? 'has not been created yet';
    return `${name} ${state}`;
  });
  return `Of the pod's containers, ${formatList(containers)}.`;
}

const reasons: Readonly<Record<string, string>> = {
  timer: 'A timer expired.',
  retry: 'The previous attempt failed, so it is retried.',
  resync: 'A periodic resync processes every object again.',
  'monitor period': 'Node health is checked every few seconds.',
  runtime: 'The container runtime reported a change.',
  volumes: "The pod's volumes changed.",
  'network ready': 'The network of the node is ready now.',
  orphan: 'Its containers are on the node, but the pod no longer exists in the API server.',
  Evicted: 'The kubelet is evicting the pod.',
  DeadlineExceeded: 'The pod exceeded its activeDeadlineSeconds.',
  sandbox: 'Drydock did this at startup or at your request.',
  'the lease was free, had run out or was still its own': 'No other candidate held a valid Lease.',
  'the lease could not be renewed in time': 'It could not renew the Lease in time.',
  'released the lease': 'It released the Lease.',
};

/** The recorded reason for an event that no other event caused, as a sentence. */
export const describeReason = (reason: string): string => reasons[reason] ?? `${reason.replace(/\.$/, '')}.`;
