// `drydock explore -- COMMAND` with the official clients: a few schedules of each, since a run takes seconds.

import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { openCommandPool } from '../../../src/cli/bridge/explore/command-pool.ts';
import { localFiles } from '../../../src/cli/bridge/files/local-files.ts';
import { type FaultKind, kindOf } from '../../../src/experiments/explore/faults.ts';
import type { ExploreRequest } from '../../../src/experiments/explore/flags.ts';
import { readScenario } from '../../../src/experiments/explore/input.ts';
import { limits } from '../../../src/experiments/whatif/input/limits.ts';
import { findControllerManager } from '../../../src/kubernetes/api/testing/real-apiserver.ts';
import { findPython } from './harness.ts';

vi.setConfig({ testTimeout: 300_000 });

/** Elsewhere, the time that a busy machine takes counts as silence. */
const quietMs = process.platform === 'linux' ? 500 : 2000;
const explored = (name: string) => join(import.meta.dirname, 'explored', name);
const website = [{ path: explored('crd.yaml') }, { path: explored('blog.yaml') }];

/** Resolves with a function that runs the first fault of a kind during a change, and gives the violation. */
async function load(command: string[], request: Pick<ExploreRequest, 'changes' | 'controllers'>) {
  const pool = openCommandPool(command, { size: 1, quietMs });
  onTestFinished(pool.close);
  const explorer = pool.simulators[0]!;
  const source = { files: localFiles(limits.bytes) };
  const { outcome } = await explorer.load(await readScenario(source, { ...request, options: {}, json: false }));
  expect(outcome.violation).toBeUndefined();
  return async (kind: FaultKind, change = 1) => {
    const { id } = outcome.points.find(({ id }) => kindOf(id) === kind && id.startsWith(`${change}.`))!;
    const { faults, violation } = await explorer.run([id]);
    expect(faults).toMatchObject([{ id }]);
    return violation;
  };
}

const python = findPython();
const clients = [
  {
    name: "a crash between two writes of Python's client",
    command: [python.path ?? '', explored('guard-written-first.py')],
    missing: python.missing,
    changes: website,
    run: ['crash', 1] as const,
    difference: { object: 'ConfigMap/blog', expected: 1, actual: 0 },
  },
  {
    name: 'a deletion while @kubernetes/client-node is down',
    command: [process.execPath, explored('cleanup-on-event.ts')],
    changes: [...website, { delete: 'website/blog' }],
    run: ['down', 1] as const,
    difference: { object: 'ConfigMap/blog', expected: 0, actual: 1 },
  },
];

for (const { name, command, missing, changes, run, difference } of clients)
  skipIf(missing).test(`${name} breaks only the buggy controller`, async () => {
    const violationOf = async (...flags: string[]) => (await load([...command, ...flags], { changes }))(run[0], run[1]);
    const [buggy, corrected] = await Promise.all([violationOf(), violationOf('--corrected')]);
    expect(buggy).toMatchObject({ type: 'differentState', differences: [difference] });
    expect(corrected).toBeUndefined();
  });

const manager = findControllerManager();

skipIf(manager.missing).test('kube-controller-manager survives faults of its writes and watches', async () => {
  const replaced = ['deployment-controller', 'replicaset-controller'];
  const flags = [
    `--controllers=${replaced}`,
    '--leader-elect=false',
    '--secure-port=0',
    // A streaming list is consistent, so it never gets an older view.
    '--feature-gates=WatchListClient=false',
  ];
  const run = await load(['sh', '-c', 'exec "$@" --kubeconfig="$KUBECONFIG"', 'sh', manager.path ?? '', ...flags], {
    changes: [{ path: explored('deployment.yaml') }],
    controllers: replaced.map((name) => `-${name}`),
  });
  // It sends protobuf, and asks for it.
  const violations = await Promise.all([run('conflict'), run('skip'), run('older')]);
  expect(violations).toEqual([undefined, undefined, undefined]);
});
