import { expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { createHollowNode } from '../../../nodes/hollow/index.ts';
import { followProbe, probeNotTls } from '../../cri/http-probe.ts';
import { runHook } from './hooks.ts';

test.each([
  [{ ok: true, value: { code: 404 } }, true],
  [{ ok: false, error: 'dial tcp 10.244.1.2:80: connect: connection refused' }, false],
] as const)('an HTTP hook with the result %j succeeds: %s', async (result, done) => {
  const env = new Simulation().env('node-1');
  const { runtime, os } = createHollowNode(env);
  os.probeHttp = (probe) => followProbe(probe, async () => result);
  const hook = runHook(
    { env, runtime, os, podIp: '10.244.1.2' },
    { name: 'c' },
    'id',
    { httpGet: { port: 80 } },
    30,
    () => {},
  );
  await (done ? expect(hook).resolves.toBeUndefined() : expect(hook).rejects.toThrow('connection refused'));
});

test('an HTTPS hook of a plain HTTP server is repeated over HTTP, without credentials', async () => {
  const env = new Simulation().env('node-1');
  const { runtime, os } = createHollowNode(env);
  const seen: unknown[] = [];
  os.probeHttp = (probe) =>
    followProbe(probe, async ({ scheme, headers }) => {
      seen.push([scheme, ...headers.map(({ name }) => name)]);
      return scheme === 'https' ? { ok: false, error: probeNotTls } : { ok: true, value: { code: 200 } };
    });
  const httpHeaders = ['Authorization', 'X-Own'].map((name) => ({ name, value: '1' }));
  const handler = { httpGet: { scheme: 'HTTPS' as const, port: 80, httpHeaders } };
  await runHook({ env, runtime, os, podIp: '10.244.1.2' }, { name: 'c' }, 'id', handler, 30, (_, reason) =>
    seen.push(reason),
  );
  expect(seen).toEqual([['https', 'Authorization', 'X-Own'], ['http', 'X-Own'], 'LifecycleHTTPFallback']);
});
