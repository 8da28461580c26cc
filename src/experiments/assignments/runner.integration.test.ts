import { describe, expect, test, vi } from 'vitest';
import { programsOf, reasonOf } from '../../../test/course/assignments/programs.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { assignments } from './registry.ts';
import { createRunner } from './runner.ts';

// Simulations run one at a time, so a test that times out on a loaded machine would also delay the following ones.
vi.setConfig({ testTimeout: 600_000 });

const runner = createRunner();
const verdictOnly = createRunner({ reduceFaults: false });
const submit = (source: string, stage = 'reconcile') => ({ assignment: 'replicaset', stage, source });
const reference = (folder: 'correct' | 'wrong', name: string) =>
  programsOf('replicaset', folder).find((program) => program.name.startsWith(`${folder}/${name}.`))?.source ?? '';
/** The body is on line 3. */
const reconciling = (body: string) => `import { controller } from 'drydock';
controller({ name: 'test', watches: 'ReplicaSet', async reconcile(set: any, api) {
${body}
}});`;

// `npm run assignments:check` runs all programs with all seeds.
test.each([...assignments])(
  'a correct program passes a seed of the last stage of %s',
  async (assignment, { stages }) => {
    const source = programsOf(assignment, 'correct')[0]?.source ?? '';
    const { failure, seedsPassed } = await runner.test({ assignment, stage: stages.at(-1)?.id ?? '', source }, [1]);
    expect({ failure, seedsPassed }).toEqual({ seedsPassed: 1 });
  },
);

test.each([
  ['leader-election', 'forced-apply'],
  ['operator', 'finalizer-first'],
  ['replicaset', 'counts-by-label'],
  ['rolling-update', 'ignores-readiness'],
  ['scheduler', 'ignores-taints'],
])('the wrong program %s/%s fails for its stated reason', async (assignment, name) => {
  const { source, fails } = programsOf(assignment, 'wrong').find((program) => program.name === `wrong/${name}.patch`)!;
  const { failure } = await verdictOnly.test({ assignment, stage: fails!.stage, source });
  expect(failure && reasonOf(failure)).toBe(fails!.reason);
});

test('a failure is reduced to the faults that cause it, and replays identically', async () => {
  const submission = submit(reference('wrong', 'expects-too-late'), 'stale-caches');
  const { failure } = await runner.test(submission);
  if (!failure) throw new Error('the program passed');
  expect(reasonOf(failure)).toBe('no-surplus');
  expect(failure.faults.map(({ description }) => description)).toContainEqual(expect.stringContaining('stale cache'));
  expect(failure.faults.length).toBeLessThan(failure.originalFaults);

  const ids = failure.faults.map(({ id }) => id);
  const replay = await runner.replay(submission, failure.seed, ids);
  const eventAt = (seq = 0) => replay.events[seq - 1];
  expect(describeIntents(eventAt(replay.violationSeq)!)).toContain(failure.message);
  expect(eventAt(replay.violationSeq)?.time).toBe(replay.start + failure.time);
  expect(replay.events.map(({ gate }) => gate)).toEqual(
    expect.arrayContaining(['request', 'committed', 'watch event', 'dequeue', 'process']),
  );
  expect(replay.changes.map(({ seq }) => eventAt(seq)?.subject?.name)).toEqual(
    replay.changes.map(({ object }) => object.metadata.name),
  );
  expect((await runner.replay(submission, failure.seed, ids.slice(1))).violationSeq).toBeUndefined();
  expect(await runner.replay(submission, failure.seed, ids)).toEqual(replay);
});

test('without fault reduction, the verdict is the same and lists all faults', async () => {
  const { source } = programsOf('scheduler', 'wrong').find(({ name }) => name.includes('trusts-the-cache'))!;
  const submission = { assignment: 'scheduler', stage: 'errors', source };
  // This seed has a stall and a lost response.
  const reduced = (await runner.test(submission, [11])).failure!;
  const { failure } = await verdictOnly.test(submission, [11]);
  expect(failure?.reason).toEqual(reduced.reason);
  expect(failure?.faults).toHaveLength(reduced.originalFaults);
  expect(reduced.faults.length).toBeLessThan(reduced.originalFaults);
});

test('a score is the mean over the seeds that measure it', async () => {
  const submission = { assignment: 'scheduler', stage: 'pack', source: programsOf('scheduler', 'correct')[0]!.source };
  const { scores } = await runner.test(submission, [2]);
  expect(scores).toHaveLength(1);
  expect(await runner.test(submission, [2, 3])).toEqual({ seedsPassed: 2, scores });
});

test.each([
  ['updateStatus({ ...set, status: { replicas: 0, readyReplicas: 1 } })', /PUT replicasets.*status.readyReplicas/],
  ["create({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' } })", /POST services: .* cannot create/],
])('a liveness failure names the rejected request %s, although the error was caught', async (call, hint) => {
  const { failure } = await runner.test(submit(reconciling(`await api.${call}.catch(() => {});`)), [1]);
  expect(failure?.message).toMatch(hint);
});

describe('the sandbox', () => {
  test.each([
    ['const = 1;', 'compile', 3],
    ['set.spec.missing.field;', 'exception', 3],
    ['for (;;) try { while (true); } catch {}', 'endless loop', undefined],
    ['while (true) await null;', 'endless loop', undefined],
    ['return { afterSeconds: 0 };', 'endless loop', undefined],
    ["while (true) await api.get('Pod', 'missing');", 'endless loop', undefined],
    ['const all = []; while (true) all.push(new Uint8Array(4e6));', 'memory', undefined],
    ['const recurse = (): number => recurse() + 1; recurse();', 'memory', 3],
  ])('ends `%s`', async (body, kind, line) => {
    const { failure } = await runner.test(submit(reconciling(body)), [1]);
    expect(failure?.reason).toMatchObject({ kind, ...(line && { line }) });
  });

  test('is usable after those failures', async () => {
    expect(await runner.test(submit(reference('correct', 'expectations')), [1])).toEqual({ seedsPassed: 1 });
  });

  test('has no access to the host, and has virtual time and seeded randomness', async () => {
    const source = `${reconciling('')}
      const root = console.log.constructor('return this')();
      console.log(['fetch', 'process', 'indexedDB', 'postMessage', 'WebAssembly'].filter((name) => name in root));
      try { require('node:fs'); } catch (error) { console.log(error.message); }
      const start = Date.now();
      setTimeout(() => console.log(Math.round((Date.now() - start) / 1000), new Date().getUTCFullYear()), 60_000);
      console.log(Math.random());`;
    const logOf = async (seed: number) => (await runner.replay(submit(source), seed)).log.map(({ text }) => text);
    const log = await logOf(1);
    expect(log).toEqual(expect.arrayContaining(['[]', expect.stringContaining('no module "node:fs"'), '60 2026']));
    expect(await logOf(2)).not.toEqual(log);
    expect(await logOf(1)).toEqual(log);
  });
});
