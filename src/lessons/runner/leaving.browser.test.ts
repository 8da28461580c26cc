import { expect, test } from 'vitest';
import type { Cluster, Cut } from '../../cluster/cluster.ts';
import type { ProcessFaults } from '../../env/process-faults.ts';
import { lessonCatalog } from '../index.ts';
import { progressKey, readProgress } from '../render/view.ts';

/** A host whose cluster supports only injecting and clearing faults. Records what lessons do to it. */
function host() {
  const stored = new Map<string, unknown>();
  const done: string[] = [];
  const quiet = { stdout: '', stderr: '', exitCode: 0 };
  const off = new Set<string>();
  const cuts: Cut[] = [];
  const processFaults = new Map<string, ProcessFaults>();
  const cluster = {
    config: {},
    trace: { subscribe: () => () => {}, events: () => [] },
    clock: { now: () => 0 },
    conductor: { state: { paused: false } },
    processes: () => ['etcd-1', 'etcd-2'].map((name) => ({ name, state: off.has(name) ? 'killed' : 'running' })),
    faults: {
      kill: (name: string) => off.add(name),
      start: (name: string) => off.delete(name),
      cut: (a: string, b: string) => cuts.push({ a, b }),
      heal: (a: string, b: string) => {
        const at = cuts.findIndex((each) => each.a === a && each.b === b);
        if (at >= 0) cuts.splice(at, 1);
      },
      cuts,
      setTrouble: (name: string, showError: ProcessFaults) =>
        Object.keys(showError).length > 0 ? processFaults.set(name, showError) : processFaults.delete(name),
      troubles: processFaults,
    },
    // as long as a member is off
    fetch: async () => new Response(null, { status: off.size > 0 ? 500 : 200 }),
  } as unknown as Cluster;
  return {
    kept: stored,
    done,
    cluster,
    commands: {
      kubectl: async (args: string[]) => {
        done.push(args.join(' '));
        return quiet;
      },
      shell: async (line: string) => {
        done.push(line);
        return quiet;
      },
    },
    recall: (key: string) => stored.get(key),
    keep: (key: string, value: unknown) => void stored.set(key, value),
    put: () => {},
    now: () => 0,
    later: () => () => {},
  };
}

const bench = 'pods-stay-pending';

/** Opens a lesson and waits until it has begun. */
async function begin(page: ReturnType<typeof host>, id: string) {
  const run = await lessonCatalog.open(id, page);
  await expect.poll(() => run.view.state).not.toBe('loading');
  return run;
}
const untaint = /taint \$node maintenance-/;

test("a lesson's cluster-wide faults are cleared when another starts, and reinjected on return", async () => {
  const page = host();
  const first = await begin(page, bench);
  expect(page.done.some((line) => /maintenance=planned/.test(line))).toBe(true);
  first.close();
  page.done.length = 0;
  const second = await begin(page, 'first-deployment');
  expect(page.done[0]).toMatch(untaint);
  second.close();
  page.done.length = 0;
  const again = await begin(page, bench);
  expect(page.done.some((line) => /maintenance=planned/.test(line))).toBe(true);
  again.close();
});

test('reopening changes nothing, and a finished lesson is cleaned up and not restarted', async () => {
  const page = host();
  (await begin(page, bench)).close();
  page.done.length = 0;
  const same = await begin(page, bench);
  same.close();
  expect(page.done.filter((line) => untaint.test(line))).toEqual([]);
  const passed = same.view.steps.flatMap(({ tasks }) => tasks.map(({ id }) => id));
  page.keep(progressKey(bench), { ...readProgress(undefined), started: true, format: 2, passed });
  (await begin(page, 'first-deployment')).close();
  expect(page.done.some((line) => untaint.test(line))).toBe(true);
  expect(page.done).toContain('delete -f orders.yaml --ignore-not-found --cascade=foreground --wait=false');
  page.done.length = 0;
  const again = await begin(page, bench);
  expect(again.view).toMatchObject({ state: 'done', cleared: true });
  again.close();
  expect(page.done.filter((line) => /maintenance/.test(line))).toEqual([]);
});

test('faults are removed when another lesson starts', async () => {
  const page = host();
  const { faults } = page.cluster;
  (await begin(page, 'etcd-and-raft')).close();
  for (const member of ['etcd-1', 'etcd-2']) {
    faults.kill(member);
    faults.cut(member, '*');
    faults.setTrouble?.(member, { delay: 100 });
  }
  (await begin(page, 'etcd-and-raft')).close();
  expect(faults.cuts).toHaveLength(2);
  (await begin(page, 'reconciliation')).close();
  expect(page.cluster.processes().map(({ state }) => state)).toEqual(['running', 'running']);
  expect(faults.cuts).toEqual([]);
  expect(faults.troubles?.size).toBe(0);
});

test('a read-only tab opens the next lesson although it cannot remove faults', async () => {
  const page = host();
  (await begin(page, 'etcd-and-raft')).close();
  page.cluster.faults.kill('etcd-1');
  const refuse = () => {
    throw new Error('this tab only follows the cluster');
  };
  Object.assign(page.cluster.faults, { start: refuse });
  const run = await lessonCatalog.open('reconciliation', page);
  expect(run.view.id).toBe('reconciliation');
  run.close();
});

test('objects stay if the lesson is half finished or the learner keeps them', async () => {
  const page = host();
  const passed = ['rowing'];
  for (const state of [{ passed, keeps: true }, { passed: ['some'] }]) {
    page.keep(progressKey(bench), { ...readProgress(undefined), started: true, format: 2, ...state });
    (await begin(page, bench)).close();
    page.done.length = 0;
    (await begin(page, 'first-deployment')).close();
    expect(page.done.some((line) => untaint.test(line))).toBe(true);
    expect(page.done.filter((line) => /^delete/.test(line))).toEqual([]);
  }
});
