import { expect, test } from 'vitest';
import { startHarness } from '../../testing/harness.ts';

test('AlwaysPullImages lets a pod get a second ephemeral container, with a new image', async () => {
  const api = await startHarness({ admissionPlugins: { enable: ['AlwaysPullImages'], disable: [] } });
  const pods = '/api/v1/namespaces/default/pods';
  await api.call('POST', pods, { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'web:1' }] } });
  const strategic = { 'content-type': 'application/strategic-merge-patch+json' };
  const debug = (name: string, image: string) =>
    api.call(
      'PATCH',
      `${pods}/web/ephemeralcontainers`,
      { spec: { ephemeralContainers: [{ name, image }] } },
      strategic,
    );
  await debug('first', 'web:1');
  const { body } = await debug('second', 'busybox:1');
  expect(body.message).toBeUndefined();
  expect(body.spec.containers).toMatchObject([{ imagePullPolicy: 'Always' }]);
  expect(body.spec.ephemeralContainers).toHaveLength(2);
});
