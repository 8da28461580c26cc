// Source files in the sandbox, on a full simulated cluster.

import { readFileSync } from 'node:fs';
import { afterEach, expect, test } from 'vitest';
import type { Running } from '../../base/env/env.ts';
import { adminUser, apiServerUrl, tokenOf } from '../config/plan.ts';
import { singleControlPlane, useSimulatedCluster } from '../testing/simulated-cluster.ts';
import { runProgram } from './run-program.ts';

const { cluster, pass, send } = useSimulatedCluster(singleControlPlane);
const programs: Running[] = [];
let count = 0;

afterEach(async () => {
  for (const program of programs.splice(0)) void program.stop();
  await pass(1);
});

async function run(source: string) {
  const env = cluster.simulation.env(`mine-${++count}.ts`);
  const result = { lines: [] as string[], failures: [] as string[], urls: [] as string[] };
  const fetch: typeof env.network.fetch = (url, init) => {
    if (!init?.signal?.aborted) result.urls.push(String(url));
    return env.network.fetch(url, init);
  };
  const network = { fetch, serve: env.network.serve.bind(env.network), channel: env.network.channel };
  const program = await runProgram({ ...env, network }, source, {
    server: apiServerUrl,
    token: tokenOf(cluster['plan'], adminUser),
    hostClock: env.clock,
    print: (text) => result.lines.push(text),
    onFailure: (message) => result.failures.push(message),
  });
  programs.push(program);
  await pass(5);
  return result;
}

/** Reconciles the namespace `default`. The body is on line 3. */
const reconcile = (body: string) =>
  run(`import { controller } from 'drydock';
controller({ name: 'c${count}', watches: 'Namespace', async reconcile(object, api) { if (object.metadata.name !== 'default') return;
${body}
}});`);

test("the manual's controller, scheduler and extender work", async () => {
  const manual = readFileSync('docs/learning/own-code.md', 'utf8');
  for (const [, source] of manual.matchAll(/```ts\n(.*?)```/gs)) expect((await run(source!)).failures).toEqual([]);
  const labels = { app: 'web' };
  const spec = { schedulerName: 'emptiest', containers: [{ name: 'main', image: 'nginx' }] };
  await send('POST', '/apis/apps/v1/namespaces/default/deployments', {
    metadata: { name: 'web' },
    spec: { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  await pass(15);
  const { items } = await send('GET', '/api/v1/namespaces/default/pods');
  expect(items).toMatchObject(Array(2).fill({ spec: { nodeName: expect.any(String) } }));

  const nodes = [{ metadata: { name: 'a' } }, { metadata: { name: 'b', labels: { storage: 'ssd' } } }];
  const init = { method: 'POST', body: JSON.stringify({ Pod: items[0], Nodes: { items: nodes } }) };
  const response = cluster.host.outside.fetch('http://maintenance.extender:8888/prioritize', init);
  expect(await cluster.simulation.finish(response.then((each) => each.json()))).toEqual([
    { Host: 'a', Score: 0 },
    { Host: 'b', Score: 10 },
  ]);
});

test.each([
  ['object.missing.field;', "cannot read property 'field' of undefined (line 3)"],
  ["throw new Error('no');", 'no (line 3)'],
  ["await api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } });", 'exists (line 3)'],
])('`%s` is printed with its line, and retried', async (body, message) => {
  const { lines, failures } = await reconcile(`api.log('called'); ${body}`);
  expect(failures).toEqual([]);
  expect(lines.filter((line) => line.endsWith(message))).toHaveLength(1);
  expect(lines.filter((line) => line === 'called').length).toBeGreaterThan(1);
});

const staleUpdate = "api.update({ ...object, metadata: { name: 'default', resourceVersion: '1' } })";

test('a conflict is retried without a message', async () => {
  const { lines } = await reconcile(`api.log('called'); await ${staleUpdate};`);
  expect(lines.slice(1, 4)).toEqual(['called', 'called', 'called']);
});

test('a failed call is printed if nothing waits for it', async () => {
  const { lines } = await reconcile(`${staleUpdate}; ${staleUpdate}.catch(() => {});`);
  expect(lines.slice(1)).toEqual([expect.stringMatching(/^A call without await failed: Operation cannot/)]);
});

test('objects are whole copies', async () => {
  const { lines } = await reconcile(`
    object.metadata.name = api.cached('Namespace')[0].metadata.name = 'changed';
    const names = api.cached('Namespace').map(({ metadata }) => metadata.name);
    const data = { managedFields: 'kept' };
    const applied = await api.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'whole' }, data });
    api.log(names.includes('changed'), applied.data, applied.metadata.managedFields.length, new Error('text'));`);
  expect(lines.at(-1)).toBe('false {"managedFields":"kept"} 1 Error: text');
});

test('a context works after its reconcile, while those of later ones are released', async () => {
  const { lines } = await reconcile(`
    self.first ??= api;
    self.calls = (self.calls ?? 0) + 1;
    if (calls < 300) return { afterSeconds: 0.001 };
    first.log((await first.get('Namespace', 'default')).kind);`);
  expect(lines.at(-1)).toBe('Namespace');
});

test('a controller may be an instance of a class', async () => {
  const { lines } = await run(`import { controller } from 'drydock';
    class Base { reconcile(_, { log }) { log(this.greet()); } }
    controller(new (class extends Base { name = 'instance'; watches = 'Node'; greet() { return this.name; } })());`);
  expect(lines).toContain('instance');
});

test('no argument aims a request at another host', async () => {
  const { urls, lines } = await reconcile(`
    for (const text of ['http://other.invalid/', '//other.invalid', '@other.invalid', '../../..', '\\\\\\\\other.invalid']) {
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: text, namespace: text } };
      await Promise.allSettled([
        api.get(text, 'a'), api.get('Pod', text, text), api.list('Pod', { namespace: text, labels: { [text]: text } }),
        api.create(pod), api.apply({ ...pod, apiVersion: text }), api.update(pod), api.delete(pod), api.bind(pod, text),
      ]);
      api.event(pod, text, text);
    }
    api.log('done');`);
  expect(lines.at(-1)).toBe('done');
  expect(new Set(urls.map((url) => new URL(url).origin))).toEqual(new Set([apiServerUrl]));
});

test.each([
  ['for (;;) try { while (Number.isNaN(NaN)); } catch {}', /^near line 3: .* a loop that does not end/],
  ["while (true) await api.plan('wait');", /a loop that does not end/],
  ["for (;;) api.get('Pod', 'flood');", /^near line 3: .* too many unfinished calls/],
  ["const text = 'a'.repeat(1e6); for (;;) api.get('Pod', 'flood', 'default', text);", /too many unfinished calls/],
  ['const all = []; while (true) all.push({ all });', /needed more than 128 MiB/],
  ['const recurse = (): number => recurse() + 1; recurse();', /^line 3: The call stack overflowed/],
])('`%s` ends the program', async (body, message) => {
  const { failures, urls, lines } = await reconcile(body);
  expect(failures).toEqual([expect.stringMatching(message)]);
  expect(urls.filter((url) => url.includes('flood'))).toEqual([]);
  expect(lines).toHaveLength(1);
});

test('a program that waits between its computations has no limit', async () => {
  const { lines } = await reconcile(`
    for (let round = 0; round < 4; round++) {
      for (let i = 0; i < 5e7; i++);
      await api.sleep(0.5);
    }
    api.log('done');`);
  expect(lines.at(-1)).toBe('done');
});
