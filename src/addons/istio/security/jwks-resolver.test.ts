import { expect, test, vi } from 'vitest';
import { sleep } from '../../../base/env/clock.ts';
import { jsonResponse } from '../../../base/lib/http/message.ts';
import { TestNetwork } from '../../../base/lib/http/testing/test-network.ts';
import { policySource } from '../api/security/config.ts';
import { JwksResolver } from './jwks-resolver.ts';

test('discovers keys, retries, refreshes, keeps the last good set and stops when unused', async () => {
  const network = new TestNetwork();
  const { env, host, simulation } = network;
  const wait = (minutes: number) => simulation.finish(sleep(env.clock, minutes * 60_000), 3_600_000);
  const state = { used: true, status: 503, kid: 'one' };
  await network.serve(80, ({ target }) =>
    jsonResponse(state.status, target === '/keys' ? { keys: [{ kid: state.kid }] } : { jwks_uri: 'http://login/keys' }),
  );
  const onChange = vi.fn();
  const resolver = new JwksResolver({ env, host, log: () => {} }, () => state.used, onChange);
  const resolve = () =>
    resolver.resolve({ issuer: 'http://login', source: policySource('', { metadata: { name: 'login' } }, '') });

  expect(resolve().error).toContain('still fetching');
  await wait(1);
  expect(resolve().error).toContain('http://login/.well-known/openid-configuration: status 503');
  for (const [status, kid, expected] of [
    [200, 'one', 'one'],
    [200, 'two', 'two'],
    [500, 'three', 'two'],
  ] as const) {
    Object.assign(state, { status, kid });
    await wait(21);
    expect([resolve().jwks, resolve().error]).toEqual([`{"keys":[{"kid":"${expected}"}]}`, undefined]);
  }
  expect(onChange).toHaveBeenCalledTimes(3);

  state.used = false;
  const { dials } = network;
  await wait(30);
  expect(network.dials).toBe(dials);
});
