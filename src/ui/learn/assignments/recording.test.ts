import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createRunner } from '../../../assignments/runner.ts';
import { describeRow } from '../../../explain/sequence/text.ts';
import { Recording } from './recording.ts';

test('a replay has a lifeline for each replica, and the objects of each step', async () => {
  const source = readFileSync('test/assignments/replicaset/correct/live-reads.ts', 'utf8');
  const replay = await createRunner().replay({ assignment: 'replicaset', stage: 'two-replicas', source }, 1);
  const recording = new Recording(replay, 'main');
  const { rows, participants } = recording.sequence;
  expect(participants.map(({ id }) => id).filter((id) => /^replica/i.test(id))).toEqual(['replica-1', 'replica-2']);
  const created = rows.findIndex(({ messages }) => messages[0]?.text.startsWith('POST Pod web-'));
  const pods = (position: number) => recording.objectsAt(position).get('Pod')?.length ?? 0;
  expect(pods(created)).toBe(pods(created - 1) + 1);
  expect(recording.activityAt(created)).toMatchObject({ writes: [{ verb: 'create', kind: 'Pod' }] });
  expect(recording.faults.length).toBeGreaterThan(0);
});

async function replayOf(assignment: string, program: string, stage: string) {
  const source = readFileSync(`test/assignments/${assignment}/correct/${program}.ts`, 'utf8');
  return createRunner().replay({ assignment, stage, source }, 1);
}

const textOf = ({ sequence }: Recording) => sequence.rows.map(describeRow).join('\n');

function expectNamed(recording: Recording) {
  const names = recording.sequence.participants.map(({ name }) => name);
  expect(names.filter((name) => ['', 'kubectl'].includes(name))).toEqual([]);
  expect(textOf(recording)).not.toContain('undefined');
}

test.each([
  ['replicaset', 'live-reads', 'errors', undefined],
  ['rolling-update', 'replicaset-status', 'faults', undefined],
  ['leader-election', 'polling', 'elect', /^Highest token: \d+/],
  ['scheduler', 'best-fit', 'pack', /^node-\d+: cpu \d+\/\d+m/],
])('a replay of %s names every lifeline and message', async (assignment, program, stage, external) => {
  const recording = new Recording(await replayOf(assignment, program, stage), 'all');
  expectNamed(recording);
  const line = recording.externalAt(recording.sequence.rows.length - 1)?.lines[0];
  expect(line).toEqual(external && expect.stringMatching(external));
});

test("an operator's replay shows reads, idempotency keys and the cloud at each step", async () => {
  const replay = await replayOf('operator', 'idempotency-key', 'orphans');
  const [main, all] = [new Recording(replay, 'main'), new Recording(replay, 'all')];
  expectNamed(all);
  expect(textOf(all)).toContain('You (kubectl): kubectl removes the finalizers');
  expect(textOf(all)).toMatch(/cloud lists for replica-1: db-\d+ \(size \d+\)/);
  expect(textOf(all)).toMatch(/200 OK \(1 item: (orders|users)\)/);
  expect(textOf(main)).not.toContain('cloud.list()');
  expect(textOf(main)).toMatch(/cloud\.create\(\{size: \d+, idempotencyKey: \w{8}…, tags: \{uid: \w{8}…\}\}\)/);
  const created = main.sequence.rows.findIndex((row) => describeRow(row).includes('creates db-1'));
  expect(main.externalAt(created - 1)?.lines).toEqual([]);
  expect(main.externalAt(created)?.lines).toEqual([expect.stringMatching(/^db-1: size/)]);
  expect(main.faults).not.toContain(created);
  expect([...main.objectsAt(created).keys()]).toEqual(['Database.example.com']);
});
