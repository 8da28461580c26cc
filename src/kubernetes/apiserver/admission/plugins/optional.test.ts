import { expect, test } from 'vitest';
import { startHarness } from '../../testing/harness.ts';

test('AlwaysPullImages applies to an ephemeral container with a new image', async () => {
  const api = await startHarness({ admissionPlugins: { enable: ['AlwaysPullImages'], disable: [] } });
  const pods = '/api/v1/namespaces/default/pods';
  await api.call('POST', pods, { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'web:1' }] } });
  const patch = { spec: { ephemeralContainers: [{ name: 'debugger', image: 'busybox:1' }] } };
  const merge = { 'content-type': 'application/merge-patch+json' };
  const { body } = await api.call('PATCH', `${pods}/web/ephemeralcontainers`, patch, merge);
  expect(body.spec.ephemeralContainers).toMatchObject([{ imagePullPolicy: 'Always' }]);
});
