import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createRunner } from '../../experiments/assignments/runner.ts';
import { createProgramExplorer } from '../../experiments/explore/simulation/create-explorer.ts';
import { caseScenario } from '../../experiments/explore/testing/cases.ts';
import { describeRow } from '../../explain/sequence/text.ts';
import { align } from './alignment.ts';
import { Recording } from './recording.ts';
import { yamlAround } from './recording-yaml.ts';

test('a replay has a lifeline for each replica, and the objects of each step', async () => {
  const source = readFileSync('test/course/assignments/replicaset/correct/live-reads.ts', 'utf8');
  const replay = await createRunner().replay({ assignment: 'replicaset', stage: 'two-replicas', source }, 1);
  const recording = new Recording(replay, 'main');
  const { rows, participants } = recording.sequence;
  const lanes = participants.filter(({ name }) => name === 'Your program');
  expect(lanes.map(({ caption }) => caption)).toEqual(['replica 1', 'replica 2']);
  const binders = rows.flatMap(({ messages }) => messages.filter(({ text }) => text.includes('/binding')));
  expect(new Set(binders.map(({ from }) => from.id))).toEqual(new Set(['kube-scheduler']));
  const created = rows.findIndex(({ messages }) => messages[0]?.text.startsWith('POST Pod web-'));
  const pods = (position: number) => recording.objectsAt(position).get('Pod')?.length ?? 0;
  expect(pods(created)).toBe(pods(created - 1) + 1);
  expect(recording.activityAt(created)).toMatchObject({ writes: [{ verb: 'create', kind: 'Pod' }] });
  expect(source.split('\n')[recording.linesAt(created)[0]! - 1]).toContain('api.create(');
  expect(recording.faults.length).toBeGreaterThan(0);
});

async function replayOf(assignment: string, program: string, stage: string) {
  const source = readFileSync(`test/course/assignments/${assignment}/correct/${program}.ts`, 'utf8');
  return createRunner().replay({ assignment, stage, source }, 1);
}

const textOf = ({ sequence }: Recording) => sequence.rows.map(describeRow).join('\n');

function expectNamed(recording: Recording) {
  const names = recording.sequence.participants.map(({ name }) => name);
  expect(names.filter((name) => /^(|kubectl|You|ServiceAccount|replica-\d)$/.test(name))).toEqual([]);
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
  expect(textOf(all)).toContain('User (kubectl): kubectl removes the finalizers');
  expect(textOf(all)).toMatch(/cloud lists for (your program|replica 1): db-\d+ \(size \d+\)/);
  expect(textOf(all)).toMatch(/200 OK \(1 item: (orders|users)\)/);
  expect(textOf(main)).not.toContain('cloud.list()');
  expect(textOf(main)).toMatch(/cloud\.create\(\{size: \d+, idempotencyKey: \w{8}…, tags: \{uid: \w{8}…\}\}\)/);
  const created = main.sequence.rows.findIndex((row) => describeRow(row).includes('creates db-1'));
  expect(main.externalAt(created - 1)?.lines).toEqual([]);
  expect(main.externalAt(created)?.lines).toEqual([expect.stringMatching(/^db-1: size/)]);
  expect(main.faults).not.toContain(created);
  expect([...main.objectsAt(created).keys()]).toEqual(['Database.example.com']);
});

const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', uid: '1' } };

test.each([
  ['db-1', 'db-1: size 1 (deleted)'],
  ['db-10', 'db-10: size 2'],
])('the violation shows a deleted object and the line of %s', (external, marked) => {
  const note = (seq: number) => ({
    seq,
    gate: 'process' as const,
    intents: [{ type: 'text', text: 'acts' } as const],
    component: 'checker',
    time: 0,
    traceId: '',
    spanId: `${seq}`,
  });
  const recording = new Recording(
    {
      ...{ start: 0, log: [], calls: {}, replicas: 1, events: [note(1), note(2)], violationSeq: 2 },
      changes: [false, true].map((deleted) => ({ seq: 1, object: pod, deleted })),
      external: ['db-1: size 1', 'db-10: size 2'].map((line) => ({ seq: 1, title: 'Cloud', lines: [line] })),
      culprit: { object: pod, external },
    },
    'main',
  );
  expect([0, 1].map((position) => recording.objectsAt(position).get('Pod'))).toEqual([undefined, [pod]]);
  expect([0, 1].map((position) => recording.externalAt(position)?.marked)).toEqual([undefined, marked]);
  expect(recording.culprit?.deleted).toBe(true);
  expect(recording.activityAt(1)).toBeUndefined();
});

test.each([
  ['metadata.name', 'metadata:', '  name: web\n'],
  ['metadata.labels.app', 'metadata:', '  # metadata.labels.app is not set\n'],
  ['status.phase', '  uid: "1"', '# status.phase is not set\n'],
])('the YAML marks %s', (field, previousLine, expected) => {
  const [before, marked] = yamlAround(pod, field);
  expect([before.split('\n').at(-2), marked]).toEqual([previousLine, expected]);
});

test('a run is stepped together with the one without faults', async () => {
  const explorer = createProgramExplorer();
  const { outcome } = await explorer.load(caseScenario('guard-written-first', 'buggy'));
  const crash = outcome.points.find(({ id }) => id.startsWith('2.crash.'))!;
  const failing = new Recording((await explorer.record([crash.id])).replay, 'main');
  const baseline = new Recording((await explorer.record([])).replay, 'main');
  const { rows } = failing.sequence;
  expect(failing.changes.map((position) => rows[position]?.messages[0]?.text)).toEqual([
    'Change 1: apply size-1Gi',
    'Change 2: apply size-2Gi',
  ]);

  const { counterparts, unmatched } = align(failing, baseline);
  const fault = failing.faults[0]!;
  expect(counterparts.slice(0, fault)).toEqual([...Array(fault).keys()]);
  expect([...unmatched][0]).toBe(rows[fault]);
  expect([...align(baseline, failing).unmatched].map(describeRow)[0]).toContain('PATCH PersistentVolumeClaim');
  const claim = { kind: 'PersistentVolumeClaim', namespace: 'default', name: 'web' };
  const size = 'spec.resources.requests.storage';
  expect(failing.objectAt(failing.violation, claim)).toHaveProperty(size, '1Gi');
  expect(baseline.objectAt(counterparts[failing.violation]!, claim)).toHaveProperty(size, '2Gi');
});
