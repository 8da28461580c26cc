import { expect, test, vi } from 'vitest';
import { isReady } from '../../api/helpers/readiness.ts';
import { pods } from '../../client/resources.ts';
import { boundPod } from '../testing/node-world.ts';
import { worldWithNode } from '../testing/shared-node.ts';

test('a pod marked not ready stays that way until the runtime recovers', async () => {
  const { world, node } = await worldWithNode();
  await world.create(pods, boundPod('web', { image: 'nginx' }));
  const { metadata } = await world.until('web', isReady);
  const down = vi.spyOn(node.hollow.runtime, 'listPodSandboxes').mockRejectedValue(new Error('no engine'));
  await world.simulation.run(310_000);
  // Mark the pod not ready, as the node lifecycle controller does.
  const status = { conditions: [{ type: 'Ready', status: 'False' }] };
  await world.call(
    world.client.patch(pods, metadata, 'application/strategic-merge-patch+json', { status }, { subresource: 'status' }),
  );
  await world.simulation.run(70_000);
  expect(isReady(await world.pod('web'))).toBe(false);
  down.mockRestore();
  await world.until('web', isReady, 5000);
});
