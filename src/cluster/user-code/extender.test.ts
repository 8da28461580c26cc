// A program's extender, called by the scheduler's own client over a simulated network.

import { expect, test } from 'vitest';
import { Simulation } from '../../base/env/simulated/simulation.ts';
import { RestClient } from '../../kubernetes/client/index.ts';
import { readSchedulerConfiguration } from '../../kubernetes/scheduler/config/read.ts';
import { CycleState } from '../../kubernetes/scheduler/framework/types.ts';
import { Extenders } from '../../kubernetes/scheduler/scheduling/extenders.ts';
import { cycleRecord } from '../../kubernetes/scheduler/scheduling/record.ts';
import { newFixture, node, pod } from '../../kubernetes/scheduler/testing/fixture.ts';
import type { ExtenderOptions } from './drydock.ts';
import { startProgram } from './program.ts';

const url = 'http://localhost:8888/power';

const configurationWith = (extender: string) =>
  readSchedulerConfiguration(`
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
extenders: [{${extender}}]`);

function setUp(functions: Omit<ExtenderOptions, 'name'>, fields = 'filterVerb: filter') {
  const simulation = new Simulation({ seed: 1 });
  const printed: string[] = [];
  const options = { server: 'http://kube-apiserver', token: '', print: (text: string) => void printed.push(text) };
  const program = startProgram(simulation.env('power.ts'), [{ extender: { name: 'power', ...functions } }], options);

  const configuration = configurationWith(`urlPrefix: '${url}', ${fields}`);
  const fixture = newFixture({ nodes: [node('a'), node('b'), node('c')], configuration });
  const env = simulation.env('scheduler');
  const client = new RestClient({ server: options.server, userAgent: 'test', fetch: env.network.fetch });
  const extenders = new Extenders(configuration.extenders, client, env);
  async function schedule() {
    const state = new CycleState();
    const decision = await simulation.finish(extenders.decide(fixture.algorithm, state, pod('web')));
    return cycleRecord(fixture, state, pod('web'), decision).detail;
  }
  return { schedule, printed, program };
}

const scoring = 'prioritizeVerb: prioritize, weight: 3';

test('its filter and score run beside the plugins', async () => {
  const { schedule, printed } = setUp(
    {
      filter: async (_, { metadata }) => metadata.name !== 'a' || 'too hot',
      prioritize: (_, { metadata }, nodes) => (metadata.name === 'c' ? nodes.length : 0),
    },
    `filterVerb: filter, ${scoring}`,
  );
  const { chosen, rejected, scores } = await schedule();
  expect(chosen).toBe('c');
  expect(rejected).toEqual([{ node: 'a', plugin: url, reasons: ['too hot'] }]);
  expect(scores?.[0]?.parts).toMatchObject({ [url]: 60, NodeResourcesFit: expect.any(Number) });
  expect(printed).toEqual([`power: listening at ${url}`]);
});

test.each<[string, () => unknown]>([
  ['filter() returned undefined for a; it must return true or a reason', () => undefined],
  ['filter() returned "" for a', () => ''],
  ['filter() threw for a: TypeError: no meter', () => Promise.reject(new TypeError('no meter'))],
])('an attempt fails with "%s", which is printed once', async (message, filter) => {
  const { schedule, printed } = setUp({ filter: filter as () => true });
  await expect(schedule()).rejects.toThrow(`extender "${url}" failed at "filter": ${message}`);
  await expect(schedule()).rejects.toThrow(message);
  expect(printed.filter((line) => line.includes(message))).toHaveLength(1);
});

test.each([
  [Number.NaN, 'NaN'],
  [11, '11'],
  [-1, '-1'],
  [2.5, '2.5'],
  ['7', '"7"'],
  [undefined, 'undefined'],
])('the score %s is reported, and the pod is placed without it', async (score, text) => {
  const { chosen, scores, ignoredErrors } = await setUp({ prioritize: () => score as number }, scoring).schedule();
  expect(chosen).toBeDefined();
  expect(scores?.map(({ parts }) => parts[url])).toEqual([0, 0, 0]);
  const message = expect.stringContaining(`returned ${text} for a; it must return a whole number from 0 to 10`);
  expect(ignoredErrors).toEqual([{ point: 'score', message }]);
});

test('a call that never returns times out', async () => {
  const { schedule } = setUp({ filter: () => new Promise(() => {}) }, 'filterVerb: filter, httpTimeout: 2s');
  await expect(schedule()).rejects.toThrow('timed out after 2000 ms (check the program for an infinite loop)');
});

test('a stopped program refuses the connection', async () => {
  const { schedule, program } = setUp({ filter: () => true });
  await program.stop();
  await expect(schedule()).rejects.toThrow('connection refused (no running program has an extender named power)');
});

test.each([
  ['filterVerb: predicate', 'there is no verb "predicate"'],
  ['filterVerb: prioritize', 'the extender has no such function'],
  ['filterVerb: filter, nodeCacheCapable: true', 'remove nodeCacheCapable'],
])('the configuration "%s" is explained', (fields, message) =>
  expect(setUp({ filter: () => true }, fields).schedule()).rejects.toThrow(message),
);

test.each(['http://localhost:8888', 'http://localhost:6443/api', 'http://localhost:8888/a/b'])(
  '%s is not the URL of a program',
  (urlPrefix) => expect(() => configurationWith(`urlPrefix: '${urlPrefix}'`)).toThrow('must name a Service'),
);
