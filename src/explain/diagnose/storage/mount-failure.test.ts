import { expect, test } from 'vitest';
import type { CoreV1Event, Pod } from '../../../kubernetes/api/generated/types.ts';
import { describeCause } from '../../causes/render.ts';
import { mountFailure } from './mount-failure.ts';

const pod = { spec: { nodeName: 'node-2' } } as Pod;
const failed = (message: string) => ({ metadata: {}, involvedObject: {}, message }) as CoreV1Event;
const hostPath = (text: string) => `MountVolume.SetUp failed for volume "v" : hostPath type check failed: ${text}`;

test.each([
  [hostPath('/var/run/docker.sock is not a socket file'), 'node-2 has no such socket', 'container runtime'],
  ['no volume plugin matched', 'such as NFS', 'Use a PVC'],
  [
    'driver name ebs.example not found in the list of registered CSI drivers',
    'the CSI driver `ebs.example`',
    'Use a PVC',
  ],
])('%s', (message, text, fix) => {
  const why = describeCause(mountFailure(pod, failed(message))!);
  expect(why?.text).toContain(text);
  expect(why?.fix?.text).toContain(fix);
  expect(why?.evidence).toMatchObject([{ type: 'event', message }]);
});

test('leaves unknown failures to other diagnoses', () => {
  expect(mountFailure(pod, failed('the disk is on fire'))).toBeUndefined();
});
