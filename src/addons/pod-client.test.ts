import { expect, test } from 'vitest';
import { Simulation } from '../base/env/simulated/simulation.ts';
import { podClient } from './pod-client.ts';

test('is idle between requests, and rereads its token when that is refused', async () => {
  const simulation = new Simulation();
  const tokens = { mounted: 'first', valid: 'first' };
  simulation.env('server').network.serve('server:6443', async ({ headers }) => {
    const isValid = headers.get('Authorization') === `Bearer ${tokens.valid}`;
    return Response.json({}, { status: isValid ? 200 : 401 });
  });
  const host = { read: async () => tokens.mounted, signal: new AbortController().signal };
  const client = await podClient(simulation.env('pod'), host, 'https://server:6443', 'test');
  const request = () => simulation.finish(client.request('GET', '/version'));
  expect(await simulation.runUntilIdle({ limit: 0 })).toBe(true);

  tokens.valid = 'second';
  await expect(request()).rejects.toMatchObject({ code: 401 });
  tokens.mounted = 'second';
  await expect(request()).resolves.toEqual({});
});
