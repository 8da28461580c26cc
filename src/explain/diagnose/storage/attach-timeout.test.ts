import { expect, test } from 'vitest';
import { diagnose, event, pod } from '../../testing/fake-cluster.ts';

const timeout = 'Unable to attach or mount volumes: unmounted volumes=[data]: context deadline exceeded';

test.each([
  ['Warning', 'FailedAttachVolume', 'Multi-Attach error for volume "pv"', /^stuck: .*attached to another node/],
  ['Normal', 'SuccessfulAttachVolume', 'AttachVolume.Attach succeeded', /^stuck: .*Unable to attach or mount/],
])('a mount timeout after the %s Event %s', async (type, reason, message, expected) => {
  const containerStatuses = [{ name: 'main', state: { waiting: { reason: 'ContainerCreating' } } }];
  const fixtures = [
    { ...pod('db'), status: { phase: 'Pending', containerStatuses } },
    { ...event('db', reason, message), type, lastTimestamp: '2025-01-01T00:00:00Z' },
    { ...event('db', 'FailedMount', timeout), type: 'Warning', lastTimestamp: '2025-01-01T00:02:00Z' },
  ];
  expect(await diagnose(fixtures)).toMatch(expected);
});
