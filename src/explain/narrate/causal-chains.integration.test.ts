// The causal chain of a timeline row leads to a user action, even across waits, failures and timers.

import { beforeAll, expect, it } from 'vitest';
import { isYours, type TraceEvent } from '../../base/trace/event.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { intentOf, isIdle } from '../../base/trace/intents.ts';
import { useSimulatedCluster } from '../../cluster/testing/simulated-cluster.ts';
import { causalChain } from './causal-chain.ts';
import { narrate } from './narrate.ts';

const { cluster, send } = useSimulatedCluster();

const create = (group: string, plural: string, name: string, rest: object) =>
  send('POST', `${group}/namespaces/default/${plural}`, { metadata: { name }, ...rest });

const podSpec = (container: object, more: object = {}) => ({
  containers: [{ name: 'main', image: 'busybox', command: ['sleep', '9999'], ...container }],
  ...more,
});
const pod = (name: string, container: object, more?: object) =>
  create('/api/v1', 'pods', name, { spec: podSpec(container, more) });
const job = (command: string) => ({
  backoffLimit: 2,
  ttlSecondsAfterFinished: 5,
  template: { spec: podSpec({ command: [command] }, { restartPolicy: 'Never' }) },
});

/** Decisions about objects with this name prefix. */
const decisions = (name = '') =>
  cluster.trace
    .events({ gates: ['reconcile', 'schedule', 'sync pod', 'container', 'probe'], subject: { namespace: 'default' } })
    .filter((event) => !isIdle(event) && event.subject?.name.startsWith(name));
const narration = (events: TraceEvent[]) => events.map((event) => narrate(event, cluster.trace));
let firstSeq = 0;

beforeAll(async () => {
  firstSeq = cluster.trace.events({}, 1)[0]!.seq;
  const failing = { exec: { command: ['false'] }, periodSeconds: 2 };
  await pod('crash', { command: ['false'] });
  await pod('typo', { image: 'no-such-image' });
  await pod('dead', { livenessProbe: failing }, { terminationGracePeriodSeconds: 1 });
  await pod('slow', { startupProbe: failing }, { terminationGracePeriodSeconds: 1 });
  await pod('late', {}, { activeDeadlineSeconds: 8 });
  await pod('settings', { envFrom: [{ configMapRef: { name: 'later' } }] });
  await pod('disk', {}, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] });
  await create('/apis/batch/v1', 'jobs', 'fails', { spec: job('false') });
  await create('/apis/batch/v1', 'cronjobs', 'tick', {
    spec: { schedule: '* * * * *', jobTemplate: { spec: job('true') } },
  });
  await cluster.simulation.run(25_000);
  await create('/api/v1', 'configmaps', 'later', {});
  await create('/api/v1', 'persistentvolumeclaims', 'data', {
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  await cluster.simulation.run(100_000);
}, 120_000);

it('every causal chain leads back to the user', () => {
  const all = decisions().filter(({ seq }) => seq > firstSeq);
  expect(all.length).toBeGreaterThan(60);
  expect(narration(all.filter((event) => !cluster.trace.why(event).some(isYours)))).toEqual([]);
});

it("a restart after a back-off is caused by the container's exit", () => {
  const start = decisions('crash').findLast(({ gate }) => gate === 'container')!;
  const ends = cluster.trace.why(start).filter((event) => intentOf(event, 'containerTerminated'));
  expect(ends.length).toBeGreaterThan(2);
});

it("a scheduled Job is caused by the CronJob's creation, not by earlier Jobs", () => {
  const created = decisions('tick').filter((event) => intentOf(event, 'create')?.kind === 'Job');
  expect(created.length).toBeGreaterThan(1);
  expect(cluster.trace.why(created.at(-1)!)).not.toContain(created[0]);
  expect(causalChain(cluster.trace, created.at(-1)!)[0]?.text).toBe('You created CronJob tick.');
  const [creation] = cluster.trace.events({ gates: ['committed'], subject: { kind: 'CronJob', name: 'tick' } });
  expect(cluster.trace.consequences(creation!)).toEqual(expect.arrayContaining(created));
});

it("narrates probe results, but not a new container's initial values", () => {
  const verdicts = [...decisions('dead'), ...decisions('slow')].filter(({ gate }) => gate === 'probe');
  expect(verdicts.length).toBeGreaterThan(4);
  expect(new Set(verdicts.map(describeIntents))).toEqual(
    new Set(['liveness probe of main: failure', 'startup probe of main: failure']),
  );
});
