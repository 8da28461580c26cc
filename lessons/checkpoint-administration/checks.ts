import { isYours, type TraceEvent } from '../../src/base/trace/event.ts';
import { intentOf } from '../../src/base/trace/intents.ts';
import type { Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look } from '../../src/lessons/check.ts';
import { containerWith, goal, hasLabels, labelsOf } from '../_helpers/checkpoint.ts';
import { budgetOf, clusterObject, isEmpty, nodeIsReady, snapshotAt } from '../_helpers/control-plane.ts';
import { all, must, probesHttp, read, rolledOut } from '../_helpers/criteria.ts';
import { count } from '../_helpers/queries.ts';

const namespace = 'bookshop';
const components = ['storefront', 'catalog'];

const readySince = ({ status }: Pod) =>
  Date.parse(status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? '');

/** The first write with a verb to each pod of a component since an event, by the pod's name. */
function firstWrites({ trace }: Look, component: string, verb: string, afterSeq: number): Map<string, TraceEvent> {
  const writes = trace
    .events({ gates: ['committed'], subject: { kind: 'Pod', namespace }, afterSeq })
    .filter((event) => event.subject?.name?.startsWith(`${component}-`) && intentOf(event, 'write')?.verb === verb);
  return new Map(writes.toReversed().map((event) => [event.subject?.name ?? '', event]));
}

/** Asserts that each deletion of a component's pod since an event left a ready one. */
async function stayedUp(look: Look, component: string, afterSeq: number): Promise<void> {
  const ready = (await all(look, 'Pod', { matchLabels: labelsOf(component) })).filter(isReady);
  must(ready.length > 0, `${component} has no ready pod.`);
  const created = firstWrites(look, component, 'create', afterSeq);
  const deleted = firstWrites(look, component, 'delete', afterSeq);
  for (const [name, { seq, time }] of deleted) {
    const readyThen = ready.filter((pod) => readySince(pod) <= time).map(({ metadata }) => metadata.name ?? '');
    // The readiness of a pod that is gone is unknown, so one that was deleted later counts as ready.
    const deletedLater = [...deleted].filter(([, deletion]) => deletion.seq > seq).map(([other]) => other);
    const existedThen = (other: string) => (created.get(other)?.seq ?? 0) < seq;
    must([...readyThen, ...deletedLater].some(existedThen), `${component} had no ready pod after ${name} was removed.`);
  }
}

export const checks: Record<string, Check> = {
  joined: goal(async (look) => {
    await nodeIsReady(look, 'node02');
    const { labels = {} } = (await clusterObject(look, 'Node', 'node02')).metadata;
    must(!('node-role.kubernetes.io/control-plane' in labels), 'node02 is labelled as a control-plane node.');
  }),

  storefront: goal(async (look) => {
    const subject = 'The Deployment storefront';
    const { template } = (await read(look, 'Deployment', 'storefront')).spec;
    hasLabels(subject, template, 'storefront');
    const container = containerWith(subject, template.spec!, 'nginx');
    must(container.readinessProbe?.httpGet, 'A storefront pod counts as ready without serving a page.');
    probesHttp(container, 'readinessProbe', '/', 80);
    const nodes = (await rolledOut(look, 'storefront')).map(({ spec }) => spec.nodeName).sort();
    must(nodes.join() === 'node01,node02', `The storefront's pods run on ${nodes.join(', ')}.`);
  }, namespace),

  budgets: goal(async (look) => {
    for (const name of components) {
      const pods = await rolledOut(look, name);
      const { metadata, status } = await budgetOf(look, name);
      const { disruptionsAllowed = 0, currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
      const found = `The budget ${metadata.name} allows ${count(disruptionsAllowed, 'eviction')}`;
      must(disruptionsAllowed > 0, `${found}, so a drain would wait for ${name}.`);
      must(currentHealthy >= pods.length, `The budget ${metadata.name} does not count all pods of ${name} yet.`);
      must(currentHealthy - desiredHealthy < pods.length, `${found}, and ${name} has ${count(pods.length, 'pod')}.`);
    }
  }, namespace),

  'status-page': goal(async (look) => {
    const pods = await all(look, 'Pod');
    const pod = pods.find(({ metadata }) => metadata.name === 'status-page-node02');
    must(
      pod?.metadata.annotations?.['kubernetes.io/config.mirror'],
      pods.some(({ metadata }) => metadata.name === 'status-page')
        ? 'The pod status-page is stored in the API, so node02 needs the control plane to start it.'
        : 'The kubelet of node02 reports no status page of its own in kube-system.',
    );
    containerWith('The status page', pod.spec, 'nginx');
    must(isReady(pod), 'The status page is not ready.');
  }, 'kube-system'),

  backup: goal(async (look) => {
    const snapshot = await snapshotAt(look, '/opt/bookshop.db');
    const contains = (resource: string, name: string | undefined) =>
      must(snapshot.includes(`/registry/${resource}/${namespace}/${name}`), `The backup lacks ${resource}/${name}.`);
    contains('deployments', 'storefront');
    for (const name of components) contains('poddisruptionbudgets', (await budgetOf(look, name)).metadata.name);
  }, namespace),

  drained: goal(async (look) => {
    const { unschedulable, taints = [] } = (await clusterObject(look, 'Node', 'node01')).spec ?? {};
    // The taint of a cordon outlasts it for a moment.
    const repels = taints.some(
      ({ key, effect }) => effect !== 'PreferNoSchedule' && !key.startsWith('node.kubernetes.io/'),
    );
    must(unschedulable || repels, 'node01 accepts new pods.');
    await isEmpty(look, 'node01');
    const removals = components.flatMap((name) => [...firstWrites(look, name, 'delete', 0).values()]);
    must(removals.length > 0, 'The timeline shows no pod of the shop leaving node01.');
    // Only the latest attempt counts. It began with the last change to the node that was followed by a removal.
    const attempt = look.trace
      .events({ gates: ['committed'], subject: { kind: 'Node', name: 'node01' } })
      .findLast((event) => isYours(event) && removals.some(({ seq }) => seq > event.seq));
    for (const name of components) await stayedUp(look, name, attempt?.seq ?? look.began);
  }, namespace),
};
