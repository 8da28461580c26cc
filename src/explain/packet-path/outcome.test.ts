import { expect, test } from 'vitest';
import { examplePath } from './example.ts';
import type { Hop } from './model.ts';
import { awaitOutcome, type Reading } from './outcome.ts';

function failing(end: Partial<Hop>, load = 0): Reading {
  const hop: Hop = { phase: 'request', kind: 'pod', node: 'node-2', label: 'web', description: 'Silence.', ...end };
  const client = { lookups: [], connected: true, timedOut: true, conntrack: [] };
  return { path: { ...examplePath, succeeded: false, hops: [hop], client }, nodes: { 'node-2': { load } } };
}

const success: Reading = { path: examplePath, nodes: {} };
const missing = failing({ failure: 'dropped', inferred: true, description: 'Not accepted.' });
const silent = failing({ failure: 'timed-out' });
const computing = failing({ failure: 'timed-out' }, 0.9);

/** The last reading repeats. */
async function outcomeOf(readings: Reading[], slowdown = 1) {
  let count = 0;
  const clock = { now: () => 0, slowdown, slowedAt: slowdown > 1 ? 0 : undefined };
  const { hops, summary } = await awaitOutcome(async () => readings[count++] ?? readings.at(-1)!, clock);
  return { failure: hops.at(-1)?.failure, summary, count };
}

test.each([
  ['a recorded drop is reported at once', [failing({ failure: 'dropped' }, 1)], 'dropped', 1],
  ['a missing packet is a drop if it stays missing', [missing], 'dropped', 2],
  ['a missing packet may only be late', [missing, silent, success], undefined, 3],
  ['an idle server that does not respond times out', [silent], 'timed-out', 2],
  ['a server that computes gets time', [computing, computing, computing, success], undefined, 4],
])('%s', async (_, readings, failure, count) => {
  expect(await outcomeOf(readings)).toMatchObject({ failure, count });
});

test.each([
  [computing, 1, 'node-2 is still computing, which emulation makes slow'],
  [silent, 4, 'this computer is busy'],
])('names the reason when it stops waiting (%#)', async (reading, slowdown, reason) => {
  const summary = expect.stringMatching(new RegExp(`^Could not tell .*${reason}`));
  expect(await outcomeOf([reading], slowdown)).toMatchObject({ failure: 'unknown', summary });
});
