import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import type { UnplacedEvent } from '../../../base/trace/event.ts';
import { describeIntents } from '../../../base/trace/intent-text.ts';
import type { Pod, ReplicaSet } from '../../../kubernetes/api/generated/types.ts';
import { rewindOf } from '../../rewind/rewind.svelte.ts';
import { ownedBy } from '../../state/kube.ts';
import { openRealPage, type RealPage, startTimeoutMs } from '../../testing/real-cluster.ts';

let real: RealPage;
const eventually = <T>(check: () => T | Promise<T>) => vi.waitFor(check, { timeout: 30_000, interval: 100 });
const all = (id: string, selector = '') => [
  ...document.querySelectorAll<HTMLElement>(`[data-node="${id}"] ${selector}`),
];
const text = (id: string, selector = '') => all(id, selector)[0]?.textContent;
const list = async <T>(path: string): Promise<T[]> => (await (await real.workspace.connection.read(path)).json()).items;

beforeAll(async () => {
  await page.viewport(1366, 680);
  real = await openRealPage({ nodes: 1 });
  await real.shell(`kubectl create deployment web --image=nginx:1.22 --replicas=3 &&
    kubectl expose deployment web --port=80 && kubectl rollout status deployment/web`);
  real.workspace.layout.showView('objects');
}, startTimeoutMs);
afterEach(() => real.cluster.conductor.resume());
afterAll(() => real.close());

/** Returns the desired replicas of the ReplicaSets. */
async function expectDrawingToMatchApi() {
  const pods = await list<Pod>('/api/v1/namespaces/default/pods');
  return (await list<ReplicaSet>('/apis/apps/v1/namespaces/default/replicasets')).map(({ metadata, spec }) => {
    const id = `ReplicaSet default/${metadata.name}`;
    const owned = pods.filter((pod) => ownedBy(pod, metadata.uid)).map((pod) => pod.metadata);
    expect(all(id, '[data-count]').map(({ textContent }) => Number(textContent))).toEqual([
      spec?.replicas,
      owned.filter((pod) => !pod.deletionTimestamp).length,
    ]);
    expect(
      all(`Pods of ${id}`, '[data-member]')
        .map(({ dataset }) => dataset['member'])
        .sort(),
    ).toEqual(owned.map(({ name }) => name).sort());
    return spec?.replicas;
  });
}

/** Returns the verb of a step of the Deployment or ReplicaSet controller. */
function expectHighlightsToMatch(event: UnplacedEvent): string | undefined {
  const { gate, subject } = event;
  const action = describeIntents(event) ?? '';
  if (gate === 'schedule')
    expect(document.querySelector('.written .named')).toHaveAttribute('data-member', subject?.name);
  if (gate !== 'reconcile' || !subject || subject.kind === 'Service') return undefined;
  const id = `${subject.kind} default/${subject.name}`;
  expect(text(id, '.actor')).toBe(`${subject.kind} controller`);
  const [, verb, name, size] = /^(.+) ReplicaSet (\S+) \w+ (\d+)/.exec(action) ?? [];
  if (name) expect(text(`ReplicaSet default/${name}`, '.writes')).toMatch(new RegExp(`spec.replicas .+ ${size}$`));
  else {
    expect(text(`Pods of ${id}`, '.writes')).toContain(action);
    expect(all(`Pods of ${id}`)[0]).toHaveClass('read');
  }
  return verb ?? action;
}

test('each step of a rollout matches the API and the trace, and no card moves', async () => {
  const { conductor } = real.cluster;
  await eventually(expectDrawingToMatchApi);
  await page.getByRole('button', { name: 'Pause the cluster' }).click();
  const command = real.shell('kubectl set image deployment/web nginx=nginx:1.26');
  const positions = new Map<string | undefined, string>();
  const verbs: string[] = [];
  const isOld = ({ spec, metadata }: Pod) => spec.containers[0]?.image === 'nginx:1.22' && !metadata.deletionTimestamp;
  while ((await list<Pod>('/api/v1/namespaces/default/pods')).some(isOld)) {
    const pending = await vi.waitUntil(() => real.workspace.stepping.steps[0], 1500).catch(() => undefined);
    if (!pending) {
      // Timers stand still during a pause, so this does what "Run to next step" does.
      if (verbs.length > 0 && conductor.state.paused && conductor.state.waiting.length === 0)
        real.workspace.breakpoints.runTo({}, 'the next step');
      continue;
    }
    const { id, event } = pending;
    const verb = await eventually(async () => {
      await expectDrawingToMatchApi();
      return expectHighlightsToMatch(event);
    });
    if (verb) verbs.push(verb);
    for (const { dataset, style } of document.querySelectorAll<HTMLElement>('[data-node]')) {
      expect(style.cssText).toBe(positions.get(dataset['node']) ?? style.cssText);
      positions.set(dataset['node'], style.cssText);
    }
    conductor.step(id);
  }
  conductor.resume();
  await command;
  expect(verbs).toEqual(expect.arrayContaining(['create', 'scale up', 'scale down', 'create 1 Pod', 'delete 1 Pod']));
  await eventually(async () => expect((await expectDrawingToMatchApi()).sort()).toEqual([0, 3]));
}, 240_000);

test('a custom resource is rewound, with the field that was written', async () => {
  const versions = [
    {
      name: 'v1',
      served: true,
      storage: true,
      schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
    },
  ];
  const create = (object: object) => real.shell(`echo '${JSON.stringify(object)}' | kubectl create -f -`);
  await create({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'pools.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names: { kind: 'Pool', plural: 'pools' }, versions },
  });
  await eventually(() =>
    create({ apiVersion: 'example.com/v1', kind: 'Pool', metadata: { name: 'batch' }, spec: { replicas: 1 } }),
  );
  const scale = (replicas: number) =>
    real.shell(
      `kubectl patch pool batch --type=merge -p '{"spec":{"replicas":${replicas}}}' -o jsonpath='{.metadata.resourceVersion}'`,
    );
  const revision = await scale(2);
  await scale(3);
  const id = 'Pool.example.com default/batch';
  await eventually(() => expect(text(id, '[data-count]')).toBe('3'));
  const { time } = await vi.waitUntil(() => real.cluster.trace.commitOf(revision), 30_000);
  rewindOf(real.workspace).show({ revision: Number(revision), time });
  await eventually(() =>
    expect([text(id, '[data-count]'), text(id, '.writes')]).toEqual(['2', '✎ spec.replicas 1 → 2']),
  );
  rewindOf(real.workspace).now();
}, 120_000);

test('the graph is one tab stop, and arrow keys move between cards', async () => {
  all('Deployment default/web', 'button')[0]?.focus();
  await userEvent.keyboard('{ArrowRight}{Enter}');
  expect(real.workspace.selection.current).toMatchObject({ kind: 'ReplicaSet' });
  expect(document.querySelectorAll('[data-node] [tabindex="0"]')).toHaveLength(1);
});
