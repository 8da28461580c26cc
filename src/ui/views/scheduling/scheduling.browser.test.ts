// Compares the scheduling view with the API and the trace of a real cluster.

import axe from 'axe-core';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { rewindOf } from '../../rewind/rewind.svelte.ts';
import { openRealPage, type RealPage, startTimeoutMs } from '../../testing/real-cluster.ts';

vi.setConfig({ testTimeout: 120_000 });

let real: RealPage;
const view = page.getByRole('region', { name: 'Scheduling', exact: true }).last();
const all = (selector: string) => [...view.element().querySelectorAll<HTMLElement>(selector)];
const texts = (selector: string) => all(selector).map(({ textContent }) => textContent.replace(/\s+/g, ' ').trim());
const shows = (text: string) =>
  vi.waitFor(() => expect(texts('.body')[0]).toContain(text), { timeout: 30_000, interval: 200 });
const run = (name: string, spec = {}) =>
  real.shell(`kubectl run ${name} --image=nginx --overrides='${JSON.stringify({ spec })}'`);
const ready = (name: string) => real.shell(`kubectl wait --for=condition=Ready pod/${name} --timeout=100s`);
const field = (name: string, path: string) => real.shell(`kubectl get pod ${name} -o jsonpath='{${path}}'`);
const select = (name: string) => real.workspace.selection.selectObject('Pod', 'default', name);
const violations = async () => (await axe.run(view.element())).violations.map(({ id }) => id);

beforeAll(async () => {
  // On a narrow page, the inspector covers the view.
  await page.viewport(1366, 680);
  real = await openRealPage({ nodes: 3 });
  await real.shell('kubectl taint node node-3 team=ml:NoSchedule');
  await run('first');
  await ready('first');
  select('first');
  await page.getByRole('button', { name: 'Show scheduling' }).click();
  await shows('first:');
}, startTimeoutMs);
afterAll(() => real.close());

test('shows the pending decision with the scores of the trace, and then the binding', async () => {
  const { conductor } = real.cluster;
  await page.getByRole('button', { name: 'Pause the cluster' }).click();
  const created = run('web');
  let pending = await real.pendingStep();
  for (; pending.event.gate !== 'schedule'; pending = await real.pendingStep()) {
    await shows('first:');
    conductor.step(pending.id);
  }
  await shows('Not bound yet.');
  if (pending.event.gate !== 'schedule') throw new Error('The scheduler is not waiting with its choice.');
  const { scores = [], chosen } = pending.event.detail ?? {};
  expect(texts('.total')).toEqual(scores.map(({ total }) => `${total}`));
  expect(texts('.segment b').map(Number)).toEqual(scores.flatMap(({ parts }) => Object.values(parts).filter(Boolean)));
  expect(all('[data-result="rejected"] [data-verdict]').map(({ title }) => title)).toEqual([
    'NodeUnschedulable: passed',
    'NodeName: passed',
    'TaintToleration: rejected',
    'NodeResourcesFit: not run',
  ]);
  expect(await field('web', '.spec.nodeName')).toBe('');

  all('.node')[0]?.focus();
  await userEvent.keyboard('{ArrowDown}');
  await shows(`${scores.find(({ node }) => node !== chosen)?.node}, score × weight`);
  expect(await violations()).toEqual([]);

  conductor.step(pending.id);
  await expect.poll(() => texts('.outcome')[0], { timeout: 30_000 }).not.toContain('Not bound yet.');
  await shows('web:');
  expect(texts('[data-result="chosen"] .node')).toEqual([await field('web', '.spec.nodeName')]);
  conductor.resume();
  await created;
});

test('shows the victim of a preemption, and only the attempts up to a rewound time', async () => {
  const containers = [{ name: 'main', image: 'nginx', ports: [{ containerPort: 80, hostPort: 80 }] }];
  await real.shell('kubectl create priorityclass urgent --value=1000');
  await run('batch', { containers, nodeName: 'node-1' });
  select('batch');
  await shows('Bypassed the scheduler');
  await run('api', { containers, nodeSelector: { disk: 'ssd' }, priorityClassName: 'urgent' });
  select('api');
  await shows('Preemption is not helpful');
  const time = real.cluster.clock.now();
  for (const reason of texts('.reason'))
    await expect.poll(() => field('api', '.status.conditions[0].message'), { timeout: 30_000 }).toContain(reason);

  await real.shell('kubectl label node node-1 disk=ssd');
  await shows('Its nominated node, node-1, is feasible.');
  await view
    .getByRole('button', { name: /preemption/ })
    .first()
    .click();
  await shows('this pod has priority 1000');
  expect(texts('.victim')).toEqual(['batch priority 0']);
  expect(await real.shell('kubectl get pod batch --ignore-not-found')).toBe('');
  expect(await violations()).toEqual([]);

  rewindOf(real.workspace).visit({ time });
  await shows('has no label disk');
  await expect.poll(() => texts('.attempts button').join()).toMatch(/^1(–\d)?: unschedulable$/);
  rewindOf(real.workspace).now();
});

test('explains a gated pod, and one that another client binds', async () => {
  await run('manual', { schedulerName: 'other', schedulingGates: [{ name: 'example.com/quota' }] });
  select('manual');
  await shows('Remaining: example.com/quota.');
  await real.shell(`kubectl patch pod manual -p '{"spec":{"schedulingGates":null}}'`);
  await shows('Waiting for other');
  const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name: 'manual' }, target: { name: 'node-2' } };
  await real.shell(`echo '${JSON.stringify(binding)}' | kubectl create -f -`);
  await shows('kubernetes-admin bound it to node-2.');
});
