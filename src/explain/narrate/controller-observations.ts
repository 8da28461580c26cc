// Describes what a controller observed in a reconcile. The names of the recorded fields select the wording.

import type { Json } from '../../base/env/env.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import { type Observations, observationsOf } from '../../base/trace/fields.ts';
import { formatList } from '../explanation.ts';

/** "no pod is", "1 pod is", "3 pods are" */
const countWithVerb = (count: Json | undefined, one: string, many?: string) =>
  `${formatCount(count, one, many)} ${Number(count) > 1 ? 'are' : 'is'}`;

/** "no pod", "1 pod", "3 pods" */
export const formatCount = (count: Json | undefined, one: string, many?: string) =>
  Number(count) === 0 ? `no ${one}` : pluralize(Number(count), one, many);
const size = (list: Json | undefined) => (Array.isArray(list) ? list.length : 0);
const names = (list: Json | undefined) => formatList([list ?? []].flat().map(String));
const formatValue = (value: Json) => (typeof value === 'string' ? value : JSON.stringify(value));

const timeInTimestamp = /^.*T(?<time>\d\d:\d\d:\d\d).*$/;
const maxListedFields = 8;

function formatFields(facts: Observations): string {
  const fields = Object.entries(facts).map(([name, value]) => `${name} ${formatValue(value)}`);
  return formatList(fields, maxListedFields);
}

function describeEndpoints({ endpoints, pods, ready }: Observations): string {
  const selected = endpoints ?? pods;
  const matches = `The Service's selector matches ${formatCount(selected, 'pod')}`;
  if (Number(selected) === 0) return `${matches}.`;
  const verb = Number(ready) > 1 ? 'are' : 'is';
  return `${matches}; ${ready || 'none'} of them ${verb} ready.`;
}

interface Description {
  /** The fields that the controller must have recorded. */
  fields: string[];
  describe(saw: Observations, kind: string): string;
}

/** Descriptions of what controllers observed. The first entry whose fields are all present is used. */
const descriptions: readonly Description[] = [
  {
    fields: ['stableAverage', 'panicAverage'],
    describe: ({ stableAverage, panicAverage, panicMode, readyPods }) => {
      const stable = `${Number(stableAverage).toFixed(2)} over the stable window`;
      const panic = `${Number(panicAverage).toFixed(2)} over the panic window`;
      const mode = panicMode ? 'panic' : 'stable';
      return `The load averaged ${stable} and ${panic}, with ${formatCount(readyPods, 'ready pod')}. It is in ${mode} mode.`;
    },
  },
  {
    fields: ['replicas', 'wanted', 'total'],
    describe: ({ replicas, wanted, total }) =>
      `${countWithVerb(wanted, 'pod')} desired. Its ReplicaSets total ${total}, of which this one has ${replicas}.`,
  },
  {
    fields: ['proxies', 'outdated', 'unconfigured'],
    describe: ({ proxies, outdated, unconfigured }) =>
      `The mesh has ${formatCount(proxies, 'proxy', 'proxies')}: ${outdated} out of date and ${unconfigured} not yet configured.`,
  },
  {
    fields: ['replicas', 'wanted'],
    describe: ({ replicas, wanted }) => `Replicas: ${replicas} current, ${wanted} desired.`,
  },
  {
    fields: ['available', 'wanted'],
    describe: ({ available, wanted }) => `Replicas: ${available} available, ${wanted} desired.`,
  },
  {
    fields: ['replicas', 'why'],
    describe: ({ replicas, why }) => `The target has ${formatCount(replicas, 'replica')}. Reason for scaling: ${why}.`,
  },
  {
    fields: ['replicaSets'],
    describe: ({ replicaSets }) => `None of its ReplicaSets (${replicaSets} so far) matches its current pod template.`,
  },
  {
    fields: ['oldReplicaSets', 'limit'],
    describe: ({ oldReplicaSets, limit }) =>
      `${countWithVerb(oldReplicaSets, 'old ReplicaSet')} retained for rollback, and revisionHistoryLimit is ${limit}.`,
  },
  {
    fields: ['revision'],
    describe: ({ revision }, kind) => `This is revision ${revision} of the ${kind}'s pod template.`,
  },
  {
    fields: ['active', 'succeeded', 'completions'],
    describe: ({ active, succeeded, completions }) => {
      const progress = `${countWithVerb(active, 'pod')} active, and ${succeeded || 'none'} succeeded`;
      return completions === null ? `${progress}.` : `${progress}; ${completions} must succeed.`;
    },
  },
  {
    fields: ['succeeded', 'failed', 'verdict'],
    describe: ({ succeeded, failed }) => `${formatCount(succeeded, 'pod')} succeeded, and ${failed || 'none'} failed.`,
  },
  {
    fields: ['due', 'active'],
    describe: ({ due, active }) => {
      const timeOfDay = String(due).replace(timeInTimestamp, '$<time>');
      return `The next Job was due at ${timeOfDay} UTC. ${countWithVerb(active, 'Job')} active.`;
    },
  },
  { fields: ['active'], describe: ({ active }) => `${countWithVerb(active, 'pod')} active.` },
  { fields: ['endpoints', 'ready'], describe: describeEndpoints },
  { fields: ['pods', 'ready'], describe: describeEndpoints },
  { fields: ['slices'], describe: ({ slices }) => `It has ${formatCount(slices, 'EndpointSlice')} so far.` },
  {
    fields: ['on', 'pods'],
    describe: ({ on, pods }) => {
      const coverage = size(on) > 0 ? `It has no pod on ${names(on)} yet.` : 'Every eligible node has one of its pods.';
      if (size(pods) === 0) return coverage;
      return `${coverage} ${countWithVerb(size(pods), 'pod')} surplus or out of date.`;
    },
  },
  {
    fields: ['silentSeconds'],
    describe: ({ silentSeconds }) => `The node has sent no heartbeat for ${silentSeconds} s.`,
  },
  {
    fields: ['ready', 'taints'],
    describe: ({ ready, taints }) => {
      const tainted = size(taints) > 0 ? `the taints ${names(taints)}` : 'no taint';
      if (ready === 'True') return `The node is ready, and has ${tainted}.`;
      if (ready === 'False') return `The node reports that it is not ready, and has ${tainted}.`;
      return `The node is unreachable, and has ${tainted}.`;
    },
  },
  { fields: ['taints', 'node'], describe: ({ taints, node }) => `${node} has the taints ${names(taints)}.` },
  {
    fields: ['owners', 'absent'],
    describe: ({ owners, absent }) =>
      absent === 0
        ? `It is owned by ${names(owners)}, whose foreground deletion is waiting for it.`
        : `It is owned by ${names(owners)}; ${countWithVerb(absent, 'of them', 'of them')} deleted.`,
  },
  {
    fields: ['owners', 'gone'],
    describe: ({ owners, gone }) =>
      `It is owned by ${formatCount(owners, 'object')}; ${countWithVerb(gone, 'of them', 'of them')} deleted or being deleted.`,
  },
  { fields: ['dependents'], describe: ({ dependents }) => `It has ${formatCount(dependents, 'dependent')}.` },
  { fields: ['blocking'], describe: () => 'No dependent blocks its deletion.' },
  {
    fields: ['finalizers'],
    describe: ({ finalizers }) => `Its deletion is waiting for these finalizers: ${names(finalizers)}.`,
  },
  {
    fields: ['reservedFor'],
    describe: ({ reservedFor }) => `It is still reserved for ${formatCount(reservedFor, 'pod')}.`,
  },
  { fields: ['phase'], describe: ({ phase }) => `Its phase was ${phase || 'not set'}.` },
  { fields: ['podCIDR'], describe: () => 'The node has no pod CIDR yet.' },
  {
    fields: ['used'],
    describe: ({ used }) => {
      const usage = isObject(used) ? formatFields(used) : '';
      return `Recorded usage: ${usage || 'nothing'}.`;
    },
  },
  {
    fields: ['signer', 'requester'],
    describe: ({ signer, requester }) => `${requester} requests a certificate from ${signer}.`,
  },
  { fields: ['signer'], describe: ({ signer }) => `A certificate is requested from ${signer}.` },
  {
    fields: ['kinds', 'warnings'],
    describe: ({ kinds, warnings }) =>
      `Its expressions cover ${formatCount(kinds, 'kind')} of objects and have ${formatCount(warnings, 'type-checking warning')}.`,
  },
  { fields: ['storage'], describe: ({ storage }) => `The volume's current capacity is ${storage}.` },
];

export function describeReconcileObservations(event: UnplacedEvent): string {
  const { saw, subject } = event;
  const facts = observationsOf(event);
  const known = descriptions.find(({ fields }) => fields.every((name) => name in facts));
  if (known) {
    const text = known.describe(facts, subject?.kind ?? 'object');
    // A count of zero may begin a sentence.
    return text.replace(/(^|\. )no /g, '$1No ');
  }

  // User-written controllers trace arbitrary values.
  const formatted = typeof saw === 'object' && !Array.isArray(saw) ? formatFields(facts) : formatValue(saw ?? '');
  return formatted ? `It observed: ${formatted}.` : '';
}
