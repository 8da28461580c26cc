import { expect, test } from 'vitest';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { compile } from '../../cluster/user-code/sandbox/engine.ts';
import { pods, replicaSets } from '../../kubernetes/client/index.ts';
import { type Stage, safety } from './assignment.ts';
import { ExternalService } from './external.ts';
import { Interceptor } from './interceptor.ts';
import { runSeed } from './run.ts';

const property = safety('harmless', 'Nothing is called "bad".');
const spec = { containers: [{ name: 'app', image: 'app' }] };
const stage: Stage = {
  ...{ id: 'test', title: 'Test', properties: [property], faults: [], seeds: 1, budget: 0.1 },
  async scenario(world) {
    const service = new ExternalService(world, new Interceptor(world), 'service', 400);
    const check = (name: string, replica?: string) => name === 'bad' && world.violate(property, `${replica} did it.`);
    world.on(pods, ({ object, replica }) => check(object.metadata.name, replica));
    world.replicas.writable = ['pods'];
    world.replicas.library = (replica) => ({
      send: (name: string) => service.write(replica, `send(${name})`, () => check(name, replica.name)),
      score: (value: number) => void world.scores.set('score', value),
    });
    const labels = { app: 'web' };
    await world.client.create(replicaSets, {
      metadata: { name: 'web', namespace: 'default' },
      spec: { selector: { matchLabels: labels }, template: { metadata: { name: '', labels }, spec } },
    });
    world.faults.nextPhase();
    world.replicas.start();
    await world.sleep(10_000);
  },
};

/** The body starts on line 5. */
const run = (body: string, record = true, faults: string[] = []) =>
  runSeed(
    { ...stage, faults },
    compile(`import { controller, send, score } from 'drydock';
      const pod = (name: string) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: ${JSON.stringify(spec)} });
      const create = async (api, name) => api.create(pod(name));
      controller({ name: 'test', watches: 'ReplicaSet', async reconcile(set, api) {
      ${body} }});`),
    1,
    { record },
  );

async function linesOf(body: string, faults?: string[]) {
  const { events, calls } = (await run(body, true, faults)).replay!;
  return (text: string) => calls[events.find((event) => describeIntents(event)?.includes(text))!.spanId]?.lines;
}

test('concurrent requests have the lines of their own calls', async () => {
  const lines = await linesOf(`globalThis.Error = undefined; await Promise.all([
    api.create(pod('owned'), { owner: set }),
    create(api, 'helper'),
    (async () => { await api.sleep(1);
      await api.create(
        pod('later'),
      ); })(),
    api.delete(set).catch(() => {}),
  ]);`);
  expect(['owned', 'helper', 'later', '403', 'web'].map(lines)).toEqual([[6], [3, 7], [9], [12], undefined]);
});

test.each([
  ['request', "api.create(pod('a'));\napi.create(pod('bad'));\nawait api.create(pod('c'));"],
  ['external call', "send('a');\nsend('bad');\nawait send('c');"],
  ['expression', '\nset.missing.field;'],
])('a failure has the line of the offending %s', async (_, body) => {
  expect((await linesOf(body))('reports:')).toEqual([6]);
});

test('a request that a fault stops has its line', async () => {
  const body = "for (let i = 0; i < 12; i++)\nawait api.create(pod('p' + i));";
  expect((await linesOf(body, ['failed requests', 'crashes', 'lost responses']))('POST pods')).toEqual([6]);
});

test('recording changes neither the run nor its use of the budget', async () => {
  const body = `await create(api, 'a'); await send('a');
    for (let i = 0; ; i++) { for (let j = 0; j < 99; j++); score(i + Math.random()); }`;
  const plain = await run(body, false);
  expect(plain.scores.get('score')).toBeGreaterThan(100);
  expect({ ...(await run(body)), replay: undefined }).toEqual(plain);
});
