import { beforeAll, expect, test } from 'vitest';
import { useSimulatedCluster } from '../../cluster/testing/simulated-cluster.ts';
import { find } from '../../explain/cluster-reader.ts';
import { createClusterReader } from '../../explain/create-reader.ts';
import { lastChange } from '../../explain/fields/last-change.ts';
import { explainSummaryValue } from '../../explain/fields/summary-values.ts';
import { causalChain } from '../../explain/narrate/causal-chain.ts';
import { fetchAt } from '../../kubernetes/client/rest/at-revision.ts';
import { collect } from '../../tools/kubectl/collect.ts';
import { createKubeconfig, runKubectl } from '../../tools/kubectl/index.ts';
import { kinds, pathOf } from '../state/kube.ts';
import { readerOf, summaryOf } from './summary.ts';

const pods = 'template: {metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: nginx}]}}';
const others = `
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a}, spec: {selector: {matchLabels: {app: a}}, ${pods}}}
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: a}, spec: {selector: {matchLabels: {app: a}}, ${pods}}}
---
{apiVersion: v1, kind: ReplicationController, metadata: {name: a}, spec: {${pods}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
`;
const { cluster } = useSimulatedCluster();

async function kubectl(...lines: string[]): Promise<void> {
  const { simulation } = cluster;
  const io = {
    fetch: cluster.fetch,
    config: createKubeconfig(),
    files: { read: async () => others, list: async () => ['others.yaml'] },
    clock: { now: () => simulation.now(), after: (ms: number, then: () => void) => simulation.after(ms, then) },
  };
  for (const line of lines) {
    expect((await simulation.finish(collect((all) => runKubectl(line, all), io))).stderr).toBe('');
    await simulation.run(10_000);
  }
}

const newReader = () => createClusterReader({ fetch: cluster.fetch, now: cluster.clock.now() });

async function why(kind: string, name: string, label: string) {
  const key = { kind, namespace: 'default', name };
  const object = await find(newReader(), key);
  const read = readerOf(kind, label);
  if (!object || !read) throw new Error(`no ${label} of ${kind} ${name}`);
  const valueAt = async (revision: number) =>
    read(await (await fetchAt(cluster.fetch, { revision, time: 0 })(pathOf(key) ?? '')).json());
  const context = { log: cluster.trace, now: cluster.clock.now(), valueAt };
  const { sentence, event } = await lastChange(context, key, Number(object.metadata.resourceVersion), read(object));
  const chain = event ? causalChain(cluster.trace, event).map(({ text }) => text) : [];
  return { meaning: await explainSummaryValue(newReader(), object, label), sentence, chain };
}
const diagnose = (...what: Parameters<typeof why>) => cluster.simulation.finish(why(...what));

beforeAll(async () => {
  await kubectl('create deployment web --image=nginx --replicas=2', 'run crash --image=busybox -- sh -c "exit 3"');
});

test('traces a number to the write that last changed it, despite later writes and earlier equal values', async () => {
  expect(await diagnose('Deployment', 'web', 'Desired')).toMatchObject({
    sentence: expect.stringMatching(/^It has not changed since the Deployment was created, \d+ \w+ ago\.$/),
    chain: ['You created Deployment web.'],
  });
  await kubectl('scale deployment web --replicas=3', 'scale deployment web --replicas=2', 'label deployment web a=b');
  expect(await diagnose('Deployment', 'web', 'Desired')).toMatchObject({
    sentence: expect.stringMatching(/^It changed from 3 to 2, \d+ \w+ ago\.$/),
    chain: ['You scaled Deployment web.'],
  });
  const ready = await diagnose('Deployment', 'web', 'Ready');
  expect(ready.meaning).toMatch(/^All 2 of its pods are ready/);
  expect(ready.sentence).toMatch(/^It changed from 3 to 2, /);
  expect(ready.chain[0]).toBe('You scaled Deployment web.');
});

test('its explanation names its inputs', async () => {
  expect((await diagnose('Pod', 'crash', 'Restarts')).meaning).toMatch(
    /^Container crash was restarted (once|\d times), most recently after exit code 3\./,
  );
  await kubectl('set image deployment/web nginx=nginx:does-not-exist', 'autoscale deployment web --min=2 --max=5');
  expect((await diagnose('Deployment', 'web', 'Ready')).meaning).toMatch(
    /^1 of its 3 pods is not ready\. web-\S+: .*does-not-exist/,
  );
  expect((await diagnose('Deployment', 'web', 'Desired')).meaning).toMatch(
    /^HorizontalPodAutoscaler web .* between 2 and 5\.$/,
  );
});

test('every summary value has an explanation', async () => {
  await kubectl(
    'apply -f others.yaml',
    'expose deployment web --port=80',
    'create cronjob tick --image=busybox --schedule="* * * * *" -- true',
    'create job once --from=cronjob/tick',
    'create pdb web --selector=app=web --min-available=1',
  );
  let checked = 0;
  for (const kind of Object.keys(kinds)) {
    const now = newReader();
    for (const object of (await cluster.simulation.finish(now.list(kind))).slice(0, 8))
      for (const [name, value] of summaryOf(kind, object, now.now)) {
        if (value === undefined || value === '') continue;
        const meaning = await cluster.simulation.finish(explainSummaryValue(now, object, name));
        expect(meaning, `${name} of ${kind} ${object.metadata.name}`).toMatch(/^(?!.*(undefined|NaN)).{10,}\.$/s);
        checked++;
      }
  }
  expect(checked).toBeGreaterThan(200);
});
