// Compares each frame of the first replay with the API at its revision, and with what the captions have said so far.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { openRealPage, type RealPage, startTimeoutMs } from '../testing/real-cluster.ts';
import { rewindOf } from './rewind.svelte.ts';

let real: RealPage;
beforeAll(async () => {
  await page.viewport(1366, 680);
  real = await openRealPage();
}, startTimeoutMs);
afterAll(() => real.close());

const button = (name: string) => page.getByRole('button', { name, exact: true });
const card = page.getByRole('region', { name: 'Replay' });
const graph = page.getByRole('region', { name: 'Object graph' });
const slowly = { timeout: 60_000 };

async function stored(revision: number) {
  async function list(group: string, resource: string): Promise<Pod[]> {
    const response = await real.cluster.fetch(
      `${group}/namespaces/default/${resource}?resourceVersion=${revision}&resourceVersionMatch=Exact`,
    );
    const { items }: { items: Pod[] } = await response.json();
    return items.filter(({ metadata }) => metadata.name.startsWith('web'));
  }
  const pods = await list('/api/v1', 'pods');
  return {
    deployments: (await list('/apis/apps/v1', 'deployments')).length,
    replicaSets: (await list('/apis/apps/v1', 'replicasets')).length,
    services: (await list('/api/v1', 'services')).length,
    pods: pods.length,
    scheduled: pods.filter(({ spec }) => spec.nodeName).length,
    running: pods.filter(({ status }) => status?.phase === 'Running').length,
    ready: pods.filter(isReady).length,
  };
}

type Counts = Awaited<ReturnType<typeof stored>>;

function drawn(): Counts {
  const all = (selector: string) => [...graph.element().querySelectorAll(selector)];
  const cards = (kind: string) => all(`[data-node^="${kind}"][data-node*="web"]`).length;
  const pods = (label: RegExp) => all('[data-member]').filter(({ ariaLabel }) => label.test(ariaLabel ?? '')).length;
  return {
    deployments: cards('Deployment'),
    replicaSets: cards('ReplicaSet'),
    services: cards('Service'),
    pods: pods(/^Pod /),
    scheduled: pods(/, node-\d/),
    running: pods(/, (Ready|Not ready)/),
    ready: pods(/, Ready/),
  };
}

/** How a caption mentions each change, as its subject or after "Meanwhile". */
const mentions: Record<keyof Counts, RegExp> = {
  deployments: /You created Deployment/,
  replicaSets: /created ReplicaSet|ReplicaSet created/,
  services: /You created .*Service|Service created/,
  pods: /ReplicaSet controller created|Pods? created/,
  scheduled: /scheduler assigned|Pods? scheduled|same steps/,
  running: /nginx runs|Pods? started|same steps/,
  ready: /readiness probe|Pods? ready|same steps/,
};

const claims: [RegExp, Partial<Counts>][] = [
  [/^You created Deployment/, { deployments: 1, replicaSets: 0, pods: 0 }],
  [/^You created .*Service web/, { services: 1 }],
  [/controller created ReplicaSet/, { replicaSets: 1, pods: 0 }],
  [/ReplicaSet controller created 2/, { pods: 2 }],
  [/scheduler assigned 2/, { scheduled: 2 }],
  [/runs in 2 pods/, { running: 2 }],
  [/2 pods of web pass/, { ready: 2 }],
];

test('each frame draws its revision, and its caption names everything that changed', { timeout: 240_000 }, async () => {
  await real.shell('kubectl apply -f web.yaml && kubectl rollout status deployment/web');
  // The trace arrives in batches, later than the watch that kubectl uses.
  const latest = await real.shell('kubectl get deployment web -o jsonpath={.metadata.resourceVersion}');
  await expect.poll(() => real.cluster.trace.commitOf(latest), slowly).toBeDefined();
  await expect.element(page.getByText('2 of 2 pods are ready'), slowly).toBeVisible();
  await expect.poll(() => rewindOf(real.workspace).marks.some(({ kind }) => kind === 'you'), slowly).toBe(true);
  await button('Replay').click(slowly);
  await button('Pause replay').click();
  while (!button('Step back').element().matches(':disabled')) await button('Step back').click();

  let before: Counts | undefined;
  for (let frame = 1; ; frame++) {
    await expect.element(card, slowly).toMatchTextContent(new RegExp(`Replay: ${frame} of .*revision`));
    const caption = card.getByRole('paragraph').first().element().textContent.trim();
    const counts = await stored(Number(/revision (\d+)/.exec(card.element().textContent)?.[1]));
    await expect.poll(drawn, { ...slowly, message: caption }).toEqual(counts);
    for (const [pattern, claimed] of claims) if (pattern.test(caption)) expect(counts, caption).toMatchObject(claimed);
    for (const key of Object.keys(counts) as (keyof Counts)[])
      if (counts[key] !== (before?.[key] ?? 0)) expect(caption).toMatch(mentions[key]);
    expect(card.element().getBoundingClientRect().top).toBeGreaterThanOrEqual(
      Math.floor(graph.element().getBoundingClientRect().bottom),
    );
    before = counts;
    if (button('Next step').element().matches(':disabled')) break;
    await button('Next step').click();
  }
  expect(before?.ready).toBe(2);

  await button('End').click();
  await expect.element(button('Cluster')).toHaveAttribute('aria-pressed', 'true');
  expect(real.workspace.connection.past).toBeUndefined();
});
