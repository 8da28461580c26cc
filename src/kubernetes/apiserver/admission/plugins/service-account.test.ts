import { expect, test } from 'vitest';
import { startHarness } from '../../testing/harness.ts';

test('a pod waits up to two seconds for the default ServiceAccount of a new namespace', async () => {
  const { call, server, simulation } = await startHarness();
  const pod = { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
  await call('POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
  const refused = call('POST', '/api/v1/namespaces/shop/pods', pod);
  await simulation.run(2000);
  expect((await refused).body.message).toContain('serviceaccount "default" not found');

  const created = call('POST', '/api/v1/namespaces/shop/pods', pod);
  await simulation.run(500);
  await call('POST', '/api/v1/namespaces/shop/serviceaccounts', { metadata: { name: 'default' } });
  await simulation.run(200);
  expect((await created).code).toBe(201);
  await server.stop();
});
