import type { CycleRecord } from '../../src/base/env/trace-payloads/scheduling.ts';
import type { Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { quantityValue } from '../../src/kubernetes/api/quantity.ts';
import { localExtenderName } from '../../src/kubernetes/scheduler/config/local-extender.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { criterion, must } from '../_helpers/criteria.ts';
import { eventsOf, podNamed, podsOf } from '../_helpers/queries.ts';
import { assertFilterIsCorrect, assertScoreIsCorrect, extenderWith, watts } from './extender.ts';

const wattsOf = ({ spec }: Pod) =>
  spec.containers.reduce((sum, { resources }) => sum + quantityValue(resources?.requests?.[watts] ?? 0), 0);

const reading = (node: Node | undefined, name: string) => Number(node?.metadata.annotations?.[`example.com/${name}`]);
const spareOf = (node: Node | undefined) => reading(node, 'power-cap') - reading(node, 'power-draw');
const nodeNamed = (look: Look, name = '') => look.get<Node>(`/api/v1/nodes/${name}`);

/** The trace names an extender by the URL that was configured at the time. */
const isExtender = (plugin: string) => localExtenderName(plugin) !== undefined;

const conditionOf = ({ status }: Pod) => status?.conditions?.find(({ type }) => type === 'PodScheduled');

const eventsAt = <G extends 'schedule' | 'schedule failed'>(look: Look, gate: G, { metadata: { name, uid } }: Pod) =>
  look.trace.events({ gates: [gate], subject: { kind: 'Pod', name } }).filter(({ subject }) => subject?.uid === uid);

async function podRequesting(look: Look, name: string, expected: number): Promise<Pod> {
  const pod = await podNamed(look, name);
  must(pod, `There is no pod ${name}.`);
  must(wattsOf(pod) === expected, `The pod ${name} requests ${wattsOf(pod)} W; expected ${expected} W.`);
  return pod;
}

function assertBound(pod: Pod): void {
  const message = conditionOf(pod)?.message ?? 'the scheduler has not decided yet.';
  must(pod.spec.nodeName, `The pod ${pod.metadata.name} is Pending: ${message}`);
}

/** The scheduler's last decision about a pod. */
function decisionAbout(look: Look, pod: Pod): { seq: number; cycle: CycleRecord } {
  const event = eventsAt(look, 'schedule', pod).at(-1);
  must(
    event?.detail,
    `The timeline has no scheduling decision about this ${pod.metadata.name} pod. It bypassed the scheduler, or dates from before a reload.`,
  );
  return { seq: event.seq, cycle: event.detail as CycleRecord };
}

/** The last decision about a pod, in which the extender took part and nothing else steered it. */
function extendedDecision(look: Look, pod: Pod): { seq: number; cycle: CycleRecord } {
  const { name } = pod.metadata;
  for (const field of ['nodeSelector', 'affinity', 'topologySpreadConstraints'] as const)
    must(Object.keys(pod.spec[field] ?? {}).length === 0, `The pod ${name} chooses its nodes with ${field}.`);
  const decision = decisionAbout(look, pod);
  const { filters, skipped, rejected } = decision.cycle;
  const other = rejected.find(({ plugin }) => !isExtender(plugin));
  must(!other, `For the pod ${name}, ${other?.plugin} rejected ${other?.node} before your filter saw it.`);
  must(
    filters.some((plugin) => isExtender(plugin) && !skipped.includes(plugin)),
    `The scheduler decided about the pod ${name} without your extender.`,
  );
  return decision;
}

/** The decision must match the readings: an earlier version of the program may have made it. */
async function assertFollowsRules(look: Look, pod: Pod, { rejected }: CycleRecord): Promise<void> {
  for (const node of await look.list<Node>('/api/v1/nodes')) {
    const { name } = node.metadata;
    const passed = !rejected.some((each) => each.node === name);
    const fits = wattsOf(pod) <= spareOf(node);
    const verdict = passed ? 'accepted' : 'rejected';
    must(
      passed === fits,
      `When this ${pod.metadata.name} pod (${wattsOf(pod)} W) was last evaluated, your filter ${verdict} ${name}, which has ${spareOf(node)} W to spare.`,
    );
  }
}

const extenderPoints = (parts: Record<string, number>) =>
  Object.entries(parts).reduce((sum, [plugin, points]) => sum + (isExtender(plugin) ? points : 0), 0);

export const checks: Record<string, Check> = {
  registered: criterion(async (look) => {
    await extenderWith(look, 'filterVerb');
    const nodes = await look.list<Node>('/api/v1/nodes');
    const offering = nodes.find(({ status }) => status?.capacity?.[watts] ?? status?.allocatable?.[watts]);
    must(!offering, `The node ${offering?.metadata.name} was changed to offer ${watts}.`);
    const [pod] = await podsOf(look, 'thumbnails');
    must(pod, 'There is no thumbnails pod.');
    must(wattsOf(pod) > 0, 'The thumbnails pod no longer requests watts.');
    assertBound(pod);
    extendedDecision(look, pod);
  }),

  filtered: criterion(async (look) => {
    const extender = await extenderWith(look, 'filterVerb');
    const pod = await podRequesting(look, 'transcode', 300);
    assertBound(pod);
    const { cycle } = extendedDecision(look, pod);
    await assertFilterIsCorrect(look, extender);
    await assertFollowsRules(look, pod, cycle);
  }),

  explained: criterion(async (look) => {
    const extender = await extenderWith(look, 'filterVerb');
    const pod = await podRequesting(look, 'train', 500);
    must(!pod.spec.nodeName, `The pod train was bound to ${pod.spec.nodeName}.`);
    const condition = conditionOf(pod);
    must(condition, 'The scheduler has not decided about the pod train yet.');
    must(condition.reason === 'Unschedulable', `The pod train was not evaluated: ${condition.message}`);
    const { cycle } = extendedDecision(look, pod);
    const reasons = cycle.rejected.flatMap((each) => each.reasons);
    must(
      !reasons.some((reason) => reason.startsWith('node(s) did not pass the filter of')),
      `The pod train was given no reason of your own: ${condition.message}`,
    );
    const events = await eventsOf(look, pod);
    must(
      events.some(({ message }) => reasons.every((reason) => message?.includes(reason))),
      'The pod train has no FailedScheduling event with your reason yet.',
    );
    await assertFilterIsCorrect(look, extender);
    await assertFollowsRules(look, pod, cycle);
  }),

  scored: criterion(async (look) => {
    const extender = await extenderWith(look, 'prioritizeVerb');
    const pod = await podRequesting(look, 'render', 200);
    assertBound(pod);
    const { cycle } = extendedDecision(look, pod);
    const [ignored] = cycle.ignoredErrors ?? [];
    must(!ignored, `This render pod was placed without your score: ${ignored?.message}.`);
    await assertFilterIsCorrect(look, await extenderWith(look, 'filterVerb'));
    await assertScoreIsCorrect(look, extender);
    await assertFollowsRules(look, pod, cycle);

    const scores = await Promise.all(
      (cycle.scores ?? []).map(async (score) => ({
        ...score,
        temperature: reading(await nodeNamed(look, score.node), 'temperature'),
      })),
    );
    scores.sort((a, b) => a.temperature - b.temperature);
    const [coolest] = scores;
    const warmest = scores.at(-1);
    must(coolest && warmest && coolest !== warmest, 'Only one node was feasible for render, so none was scored.');
    must(
      scores.every(({ parts }) => parts['TaintToleration'] === coolest.parts['TaintToleration']),
      "A node's taint affected the scores for render.",
    );
    must(
      extenderPoints(coolest.parts) > extenderPoints(warmest.parts),
      `When this render pod was scheduled, your score did not favour ${coolest.node} over ${warmest.node}.`,
    );
    const chosen = scores.find(({ node }) => node === pod.spec.nodeName);
    must(
      chosen?.temperature === coolest.temperature,
      `The pod render is on ${chosen?.node}, which had a total score of ${chosen?.total}. The cooler ${coolest.node} had ${coolest.total}.`,
    );
  }),

  overloaded: criterion(async (look) => {
    const extender = await extenderWith(look, 'filterVerb');
    must(await look.get('/apis/apps/v1/namespaces/default/deployments/encode'), 'There is no Deployment encode.');
    const all = await look.list<Pod>('/api/v1/namespaces/default/pods');
    const pods = all.filter(
      ({ metadata }) => metadata.generateName?.startsWith('encode-') && !metadata.deletionTimestamp,
    );
    const [first] = pods;
    must(first, 'The Deployment encode has no pods.');
    const bound = pods.filter(({ spec }) => spec.nodeName);
    if (bound.length === 0) assertBound(first);
    const loads = [];
    for (const name of new Set(bound.map(({ spec }) => spec.nodeName))) {
      const onNode = bound.filter(({ spec }) => spec.nodeName === name);
      const needed = onNode.reduce((sum, pod) => sum + wattsOf(pod), 0);
      loads.push({ name, onNode, needed, spare: spareOf(await nodeNamed(look, name)) });
    }
    const overloaded = loads.find(({ needed, spare }) => needed > spare);
    const found = loads.map(({ name, needed, spare }) => `${needed} W of the ${spare} W spare on ${name}`);
    must(overloaded, `No node is overloaded: the pods of encode need ${found.join(', and ')}.`);
    await assertFilterIsCorrect(look, extender);
    for (const pod of overloaded.onNode) await assertFollowsRules(look, pod, extendedDecision(look, pod).cycle);
  }),

  outage: criterion(async (look) => {
    const extender = await extenderWith(look, 'filterVerb');
    const pod = await podRequesting(look, 'export', 50);
    const decision = pod.spec.nodeName ? extendedDecision(look, pod) : undefined;
    const failure = eventsAt(look, 'schedule failed', pod).find(({ detail }) => detail.stage === 'cycle');
    must(failure, 'No attempt to schedule this export pod has ended with an error.');

    const web = await podNamed(look, 'web');
    must(web, 'There is no pod web.');
    assertBound(web);
    const { seq } = decisionAbout(look, web);
    must(seq > failure.seq, 'This web pod was scheduled before export was held up.');
    must(decision, `The pod web is scheduled, and export is still held up: ${conditionOf(pod)?.message}`);
    must(seq < decision.seq, 'This web pod was scheduled only after the extender had recovered.');
    await assertFilterIsCorrect(look, extender);
  }),
};
