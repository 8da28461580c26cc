import axe from 'axe-core';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { buildSequence } from '../../../explain/sequence/sequence.ts';
import { TraceIndex } from '../../../explain/sequence/trace-index.ts';
import { rewindOf } from '../../rewind/rewind.svelte.ts';
import { openRealPage, type RealPage, startTimeoutMs } from '../../testing/real-cluster.ts';
import { textMeasurer } from './measure-text.ts';
import { exportFont, toSvg } from './svg.ts';

let real: RealPage;
const timeout = 120_000;
const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 30_000 });
const diagram = () => page.getByRole('listbox', { name: /^Sequence diagram/ }).element() as HTMLElement;
/** The labels that are drawn in each row. */
const rows = (filter = '') =>
  [...document.querySelectorAll(`[id^="sequence-row"]${filter}`)].map((row) =>
    [...row.querySelectorAll('text')]
      .map(({ textContent }) => textContent)
      .join(' | ')
      .replace(/(,| \|) \d+ \w+ later/, ''),
  );
const current = () => rows('[aria-selected="true"]')[0];

/** Waits until the next write is an action of its own. */
async function endAction() {
  const { clock } = real.cluster;
  const end = clock.now() + 1500;
  await eventually(() => expect(clock.now()).toBeGreaterThan(end));
}

beforeAll(async () => {
  await page.viewport(1440, 900);
  real = await openRealPage({ nodes: 1 });
  await real.shell('kubectl create configmap settings --from-literal=workers=2');
  await real.shell('kubectl create deployment web --image=nginx && kubectl rollout status deployment/web');
  real.workspace.layout.showView('sequence');
}, startTimeoutMs);
afterAll(() => real.close());

it('draws an action from before it was opened, and works by keyboard', { timeout }, async () => {
  await eventually(() => expect(rows()).toContain('POST Deployment web | put if absent'));
  diagram().focus();
  // The last events may still be on their way to the page.
  await eventually(async () => {
    await userEvent.keyboard('{End}');
    // The kubelet's note on the container can follow its status update.
    if (current() === 'container nginx runs') await userEvent.keyboard('{ArrowUp}');
    expect(current()).toMatch(/^PATCH Pod web-/);
  });
  await userEvent.keyboard('{Enter}');
  expect(real.workspace.selection.current).toMatchObject({ kind: 'Pod' });
  expect(real.workspace.timeline.selected).toMatchObject([{ gate: 'write' }]);
  expect((await axe.run(diagram().parentElement!)).violations).toEqual([]);
  real.workspace.selection.select(undefined);
  real.workspace.timeline.select();
});

it('draws each step of a conflict with the versions that the API reports, also when rewound', { timeout }, async () => {
  const { cluster, shell, workspace } = real;
  const version = async () =>
    `rv ${(await (await cluster.fetch('/api/v1/namespaces/default/configmaps/settings')).json()).metadata.resourceVersion}`;
  const read = (who: string, workers: number) =>
    shell(`kubectl get cm settings -o json | jq '.data.workers="${workers}"' > ${who}.json`);
  const write = (who: string) => workspace.commands.script(`kubectl replace -f ${who}.json --field-manager=${who}`);
  await endAction();
  const first = await version();
  await read('alice', 3);
  await read('bob', 4);
  await write('alice');
  const second = await version();
  const committed = `commit ${second} | 200 OK (${second})`;
  const put = `PUT ConfigMap settings (${first}, workers=3) | put if ${first}`;
  const beforeConflict = ['GET ConfigMap settings', `200 OK (${first})`, put, committed];
  await eventually(() => expect(rows()).toEqual(beforeConflict));
  await endAction();
  const quiet = cluster.clock.now() - 700;

  expect((await write('bob')).stderr).toContain('Conflict');
  const get = ['GET ConfigMap settings | read', `200 OK (${first})`];
  const expected = [
    ...get,
    ...get,
    `${put} | competing write`,
    committed,
    `PUT ConfigMap settings (${first}) | stale write`,
    `409 Conflict (sent ${first}, stored ${second})`,
  ];
  await eventually(() => expect(rows()).toEqual(expected));

  await read('bob', 4);
  cluster.conductor.pause();
  await eventually(() => expect(workspace.stepping.conductor.paused).toBe(true));
  const retried = write('bob');
  const retry = `PUT ConfigMap settings (${second}, workers=4) | put if ${second}`;
  expected.push('GET ConfigMap settings | read again', `200 OK (${second})`);
  await eventually(() => expect(rows()).toEqual([...expected, `${retry} | pending, retry`]));
  expect(await version()).toBe(second);
  cluster.conductor.resume();
  await retried;
  const third = await version();
  await eventually(() =>
    expect(rows()).toEqual([...expected, `${retry} | retry`, `commit ${third} | 200 OK (${third})`]),
  );

  const rewind = rewindOf(workspace);
  rewind.visit({ time: quiet });
  await eventually(() => expect(rows().slice(0, 3)).toEqual(beforeConflict.slice(0, 3)));
  expect(rows()).toHaveLength(4);
  rewind.now();
});

it('draws each step of a rollout, first as pending and then with its commit', { timeout }, async () => {
  const { cluster, shell, pendingStep } = real;
  const { conductor, trace } = cluster;
  await endAction();
  const old = await shell('kubectl get pods -o jsonpath={.items[0].metadata.name}');
  conductor.pause();
  const command = shell('kubectl set env deployment/web VERSION=2');
  const steps = [
    /^PATCH Deployment web/,
    /^create ReplicaSet/,
    /^create 1 Pod/,
    /choose node-1/,
    /start nginx/,
    /^scale down/,
    /^delete 1 Pod/,
    /^stop nginx/,
  ];
  for (const label of steps) {
    const { id, event } = await pendingStep();
    await eventually(() => expect(current()).toMatch(label));
    expect(current()).toMatch(/pending/);
    conductor.step(id);
    if (event.gate === 'sync pod') continue;
    await eventually(() => {
      const outcomes = event.gate === 'write' ? trace.span(event.spanId) : trace.cameOf(event.spanId);
      const commit = outcomes.find(({ gate }) => gate === 'committed');
      expect(rows().find((row) => row.includes(`commit rv ${commit?.subject?.resourceVersion}`))).toBeDefined();
    });
  }
  conductor.resume();
  await command;
  await eventually(async () => {
    expect(await shell('kubectl get pods -o name')).not.toContain(old);
    diagram().scrollTop = diagram().scrollHeight;
    expect(rows().join('\n')).toContain(`DELETE Pod ${old} | `);
  });
});

it('exports well-formed SVG in which names stay text', { timeout }, async () => {
  await real.shell(
    String.raw`kubectl patch cm settings --field-manager='<a>&"' -p '{"data":{"x":"</text><script>\u0001"}}'`,
  );
  await eventually(() => {
    const index = new TraceIndex(real.cluster.trace.events());
    const svg = toSvg(buildSequence(index, index.actions.at(-1)!), textMeasurer(exportFont));
    const parsed = new DOMParser().parseFromString(svg, 'image/svg+xml');
    expect(parsed.querySelector('parsererror, script, a')).toBeNull();
    expect(parsed.documentElement.textContent).toContain('x=</text><script>');
  });
});
