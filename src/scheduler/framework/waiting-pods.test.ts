import { expect, test } from 'vitest';
import { Simulation } from '../../env/simulated/simulation.ts';
import { pod } from '../testing/world.ts';
import { WaitingPods } from './waiting-pods.ts';

const both = [
  { plugin: 'Gang', timeout: 10_000 },
  { plugin: 'Quota', timeout: 60_000 },
];

function start() {
  const simulation = new Simulation({ seed: 1 });
  const waiting = new WaitingPods(simulation.env('scheduler').clock);
  const ended = waiting.wait(pod('web'), both);
  return { simulation, waiting, ended, web: waiting.get('uid-web') };
}

test('a waiting pod proceeds once all plugins allow it', async () => {
  const { waiting, ended, web } = start();
  web?.allow('Quota');
  expect(web?.pending()).toEqual(['Gang']);
  expect(waiting.all()).toEqual([web]);
  web?.allow('Gang');
  expect(await ended).toBeUndefined();
  expect(waiting.all()).toEqual([]);
});

test("one plugin's rejection ends the wait", async () => {
  const { waiting, ended, web } = start();
  web?.allow('Gang');
  web?.reject('Quota', 'the team has nothing left');
  expect(await ended).toEqual({ code: 'Unschedulable', reasons: ['the team has nothing left'], plugin: 'Quota' });
  expect(waiting.get('uid-web')).toBeUndefined();
});

test('a late allow for an earlier wait does not end the current one', async () => {
  const { waiting, web } = start();
  web?.reject('Quota', 'not yet');
  void waiting.wait(pod('web'), both);
  web?.allow('Gang');
  web?.allow('Quota');
  expect(waiting.get('uid-web')?.pending()).toEqual(['Gang', 'Quota']);
});

test('rejects immediately if the scheduler is stopping', async () => {
  const { waiting } = start();
  expect(await waiting.wait(pod('db'), both, AbortSignal.abort())).toMatchObject({
    reasons: ['the scheduler is stopping'],
  });
});

test('rejects the pod when a plugin times out', async () => {
  const { simulation, ended } = start();
  expect(await simulation.finish(ended)).toMatchObject({
    reasons: ['rejected due to timeout after waiting 10s at plugin Gang'],
    plugin: 'Gang',
  });
});
