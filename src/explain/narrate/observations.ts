// Describes what a component observed (the `saw` field of an event) and triggers that are not events. Omits whatever
// the event's own description (narrate.ts) already covers.

import type { Json } from '../../env/env.ts';
import { isObject } from '../../lib/is-object.ts';
import { pluralize } from '../../lib/pluralize.ts';
import type { EventAt, UnplacedEvent } from '../../trace/event.ts';
import { type Observations, observationsOf } from '../../trace/fields.ts';
import { formatList } from '../explanation.ts';
import { describeRejection } from './narrate.ts';

/** What the component saw; '' where there is nothing to add to what it did. */
export function describeObserved(event: UnplacedEvent): string {
  const { gate, saw, detail } = event;
  switch (gate) {
    case 'watch event':
      return saw?.type === 'LIST' ? '' : 'Its informer cache reflects the change only from this point on.';
    case 'dequeue':
      return describeSchedulingQueue(saw);
    case 'schedule':
      return describeScores(detail);
    case 'sync pod':
      return describeContainers(saw);
    case 'sync proxy':
      return saw?.networkPolicies !== undefined
        ? `The cluster has ${some(saw.networkPolicies, 'NetworkPolicy', 'NetworkPolicies')}.`
        : `The cluster has ${some(saw?.services, 'Service')} and ${some(saw?.endpointSlices, 'EndpointSlice')}.`;
    case 'leader':
      return `The Lease has changed holder ${pluralize(saw?.transitions ?? 0, 'time')} before.`;
    default:
      return event.saw === undefined ? '' : compared(event);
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

/** "no pod is", "1 pod is", "3 pods are" */
const are = (count: Json | undefined, one: string, many?: string) =>
  `${some(count, one, many)} ${Number(count) > 1 ? 'are' : 'is'}`;
const some = (count: Json | undefined, one: string, many?: string) =>
  Number(count) === 0 ? `no ${one}` : pluralize(Number(count), one, many);
const size = (list: Json | undefined) => (Array.isArray(list) ? list.length : 0);
const names = (list: Json | undefined) => formatList([list ?? []].flat().map(String));
const inText = (value: Json) => (typeof value === 'string' ? value : JSON.stringify(value));
const pairs = (facts: Observations) =>
  formatList(
    Object.entries(facts).map(([name, value]) => `${name} ${inText(value)}`),
    8,
  );

const behind = ({ endpoints, pods, ready }: Observations) => {
  const all = endpoints ?? pods;
  return `The Service's selector matches ${some(all, 'pod')}${Number(all) === 0 ? '' : `; ${ready || 'none'} of them ${Number(ready) > 1 ? 'are' : 'is'} ready`}.`;
};

/** Descriptions of what controllers observed. The first entry whose facts are all present is used. */
const comparisons: readonly (readonly [facts: string, words: (saw: Observations, kind: string) => string])[] = [
  [
    'stableAverage panicAverage',
    ({ stableAverage, panicAverage, panicMode, readyPods }) =>
      `The load averaged ${Number(stableAverage).toFixed(2)} over the stable window and ${Number(panicAverage).toFixed(2)} over the panic window, with ${some(readyPods, 'ready pod')}. It is in ${panicMode ? 'panic' : 'stable'} mode.`,
  ],
  [
    'replicas wanted total',
    ({ replicas, wanted, total }) =>
      `${are(wanted, 'pod')} desired. Its ReplicaSets total ${total}, of which this one has ${replicas}.`,
  ],
  [
    'proxies outdated unconfigured',
    ({ proxies, outdated, unconfigured }) =>
      `The mesh has ${some(proxies, 'proxy', 'proxies')}: ${outdated} out of date and ${unconfigured} not yet configured.`,
  ],
  ['replicas wanted', ({ replicas, wanted }) => `Replicas: ${replicas} current, ${wanted} desired.`],
  ['available wanted', ({ available, wanted }) => `Replicas: ${available} available, ${wanted} desired.`],
  ['replicas why', ({ replicas, why }) => `The target has ${some(replicas, 'replica')}. Reason for scaling: ${why}.`],
  [
    'replicaSets',
    ({ replicaSets }) => `None of its ReplicaSets (${replicaSets} so far) matches its current pod template.`,
  ],
  [
    'oldReplicaSets limit',
    ({ oldReplicaSets, limit }) =>
      `${are(oldReplicaSets, 'old ReplicaSet')} retained for rollback, and revisionHistoryLimit is ${limit}.`,
  ],
  ['revision', ({ revision }, kind) => `This is revision ${revision} of the ${kind}'s pod template.`],
  [
    'active succeeded completions',
    ({ active, succeeded, completions }) =>
      `${are(active, 'pod')} active, and ${succeeded || 'none'} succeeded${completions === null ? '' : `; ${completions} must succeed`}.`,
  ],
  [
    'succeeded failed verdict',
    ({ succeeded, failed }) => `${some(succeeded, 'pod')} succeeded, and ${failed || 'none'} failed.`,
  ],
  [
    'due active',
    ({ due, active }) =>
      `The next Job was due at ${String(due).replace(/^.*T(\d\d:\d\d:\d\d).*$/, '$1')} UTC. ${are(active, 'Job')} active.`,
  ],
  ['active', ({ active }) => `${are(active, 'pod')} active.`],
  ['endpoints ready', behind],
  ['pods ready', behind],
  ['slices', ({ slices }) => `It has ${some(slices, 'EndpointSlice')} so far.`],
  [
    'on pods',
    ({ on, pods }) =>
      `${size(on) > 0 ? `It has no pod on ${names(on)} yet.` : 'Every eligible node has one of its pods.'}${size(pods) > 0 ? ` ${are(size(pods), 'pod')} surplus or out of date.` : ''}`,
  ],
  ['silentSeconds', ({ silentSeconds }) => `The node has sent no heartbeat for ${silentSeconds} s.`],
  [
    'ready taints',
    ({ ready, taints }) =>
      `The node ${ready === 'True' ? 'is ready' : ready === 'False' ? 'reports that it is not ready' : 'is unreachable'}, and has ${size(taints) > 0 ? `the taints ${names(taints)}` : 'no taint'}.`,
  ],
  ['taints node', ({ taints, node }) => `${node} has the taints ${names(taints)}.`],
  [
    'owners absent',
    ({ owners, absent }) =>
      absent === 0
        ? `It is owned by ${names(owners)}, whose foreground deletion is waiting for it.`
        : `It is owned by ${names(owners)}; ${are(absent, 'of them', 'of them')} deleted.`,
  ],
  [
    'owners gone',
    ({ owners, gone }) =>
      `It is owned by ${some(owners, 'object')}; ${are(gone, 'of them', 'of them')} deleted or being deleted.`,
  ],
  ['dependents', ({ dependents }) => `It has ${some(dependents, 'dependent')}.`],
  ['blocking', () => 'No dependent blocks its deletion.'],
  ['finalizers', ({ finalizers }) => `Its deletion is waiting for these finalizers: ${names(finalizers)}.`],
  ['reservedFor', ({ reservedFor }) => `It is still reserved for ${some(reservedFor, 'pod')}.`],
  ['phase', ({ phase }) => `Its phase was ${phase || 'not set'}.`],
  ['podCIDR', () => 'The node has no pod CIDR yet.'],
  [
    'used',
    ({ used }) => {
      const usage = isObject(used) ? pairs(used) : '';
      return `Recorded usage: ${usage || 'nothing'}.`;
    },
  ],
  ['signer requester', ({ signer, requester }) => `${requester} requests a certificate from ${signer}.`],
  ['signer', ({ signer }) => `A certificate is requested from ${signer}.`],
  [
    'kinds warnings',
    ({ kinds, warnings }) =>
      `Its expressions cover ${some(kinds, 'kind')} of objects and have ${some(warnings, 'type-checking warning')}.`,
  ],
  ['storage', ({ storage }) => `The volume's current capacity is ${storage}.`],
];

function compared(event: UnplacedEvent): string {
  const { saw, subject } = event;
  const facts = observationsOf(event);
  const known = comparisons.find(([wanted]) => wanted.split(' ').every((name) => name in facts));
  if (known) return known[1](facts, subject?.kind ?? 'object').replace(/(^|\. )no /g, '$1No ');
  // User-written controllers trace arbitrary values.
  const formatted = typeof saw === 'object' && !Array.isArray(saw) ? pairs(facts) : inText(saw ?? '');
  return formatted && `It observed: ${formatted}.`;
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
