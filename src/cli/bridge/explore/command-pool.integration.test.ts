import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, type TestContext, test, vi } from 'vitest';
import { type FaultKind, kindOf } from '../../../experiments/explore/faults.ts';
import { type CommandOptions, openCommandPool } from './command-pool.ts';

vi.setConfig({ testTimeout: 180_000 });

const isLinux = process.platform === 'linux';
/** Elsewhere, the time that a busy machine takes counts as silence. */
const quietMs = isLinux ? 200 : 1000;
const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'web' } };
const scenario = { changes: [{ apply: [configMap], source: 'web' }] };

async function load({ onTestFinished }: TestContext, flags: string[], options?: Partial<CommandOptions>) {
  const command = [process.execPath, join(import.meta.dirname, 'testing/controller.ts'), ...flags];
  const pool = openCommandPool(command, { size: 1, quietMs, ...options });
  onTestFinished(pool.close);
  const explorer = pool.simulators[0]!;
  const { outcome } = await explorer.load(scenario);
  expect(outcome.violation).toBeUndefined();
  /** With the first fault of a kind during a change. */
  return (kind: FaultKind, change = 1) =>
    explorer.run([outcome.points.find(({ id }) => kindOf(id) === kind && id.startsWith(`${change}.`))!.id]);
}

const passedWith = (kind: FaultKind) => ({ faults: [{ kind }], violation: undefined });

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

describe.concurrent('a correct command passes', () => {
  test('if it is slow to start, and exits at an error', async (context) => {
    const run = await load(context, [`--start-delay=${3 * quietMs}`]);
    expect(await run('error')).toMatchObject(passedWith('error'));
  });

  test('if it backs off for longer than the quiet period', async (context) => {
    const run = await load(context, [`--backoff=${5 * quietMs}`]);
    expect(await run('error')).toMatchObject(passedWith('error'));
  });

  test('if its successor waits for a Lease for longer than any backoff', async (context) => {
    const run = await load(context, [`--lease=${Math.ceil((15 * quietMs) / 1000)}`]);
    expect(await run('crash', 0)).toMatchObject(passedWith('crash'));
  });

  test('if it computes for longer than the quiet period, which only Linux shows', async (context) => {
    const run = await load(context, [`--compute=${isLinux ? 3 * quietMs : 0}`]);
    expect(await run('down', 0)).toMatchObject(passedWith('down'));
  });

  test('if it is a script that makes one pass', async (context) => {
    const run = await load(context, ['--once']);
    expect(await run('lost')).toMatchObject(passedWith('lost'));
  });
});

describe.concurrent('it reports', () => {
  test('a backoff that is too long as a difference', async (context) => {
    const run = await load(context, ['--backoff=600000']);
    expect(await run('error')).toMatchObject({
      violation: { type: 'differentState', differences: [{ object: 'Secret/web', actual: 0 }] },
      log: [{ text: 'starts', isNote: true }, { text: 'create: 500' }],
    });
  });

  test('a crash loop after a lost response, although the state is right', async (context) => {
    const run = await load(context, ['--strict']);
    const { violation, log = [] } = await run('lost');
    expect(violation).toMatchObject({ type: 'programError', message: 'it exits with code 1 after every restart.' });
    expect(log.slice(1, 5).map(({ text }) => text)).toEqual([
      'create: ECONNRESET',
      'exits with code 1',
      'starts',
      'create: 409',
    ]);
  });

  test('that a fixed port allows neither a second replica nor a second run, but a restart', async (context) => {
    const onSingleReplica = vi.fn();
    const run = await load(context, [`--port=${await freePort()}`], { size: 2, onSingleReplica });
    expect(await run('replica')).toMatchObject({ faults: [], violation: undefined });
    expect(onSingleReplica).toHaveBeenCalledOnce();
    expect(await run('crash')).toMatchObject(passedWith('crash'));
    await expect(Promise.all([run('crash'), run('crash')])).rejects.toThrow(/use --threads=1\n[\s\S]*EADDRINUSE/);
  });
});
