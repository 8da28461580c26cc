// Container time on a Linux node (docs/learning/time.md).
// test/suites/nodes/behaviours/emulation.txt has the longer cases.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import type { Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { isStartingSlowly } from '../../../src/kubernetes/api/slow-start.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { isRunning, type LinuxNode, startLinuxNode } from './linux-node.ts';

const statusOf = (pod: Pod) => pod.status?.containerStatuses?.[0];
const check = (script: string) => ({ exec: { command: ['sh', '-c', script] }, periodSeconds: 1, failureThreshold: 2 });
const computeUntil = (file: string) => `until [ -e ${file} ]; do :; done`;

skipIf(noImage).describe('emulation is not charged to a container', { timeout: 180_000 }, () => {
  let node: LinuxNode;
  beforeAll(async () => {
    node = await startLinuxNode();
  }, 120_000);
  afterAll(() => node.stop());

  test('a start that computes outlasts its liveness probe, without its CPU limit', async () => {
    await node.sleeper(
      'slow',
      {},
      {
        command: ['sh', '-c', `${computeUntil('/tmp/up')}; sleep 9999`],
        resources: { limits: { cpu: '500m' } },
        livenessProbe: { ...check('[ -e /tmp/up ]'), periodSeconds: 2, failureThreshold: 3 },
      },
    );
    await node.until('slow', isStartingSlowly);
    expect(await node.sh('slow', 'cat /sys/fs/cgroup/cpu.max; sleep 3; touch /tmp/up')).toBe('5000000 100000');
    await node.until('slow', (pod) => !isStartingSlowly(pod));
    expect(await node.sh('slow', 'cat /sys/fs/cgroup/cpu.max')).toBe('50000 100000');
    expect(statusOf(await node.read('slow'))?.restartCount).toBe(0);
  });

  test('a probe that computes for longer than its timeout succeeds', async () => {
    const readinessProbe = check('end=$(($(date +%s) + 3)); while [ $(date +%s) -lt $end ]; do :; done');
    await node.sleeper('busy-probe', {}, { readinessProbe: { ...readinessProbe, periodSeconds: 600 } });
    await node.until('busy-probe', (pod) => statusOf(pod)?.ready === true);
  });

  test('a probe that sleeps past its timeout fails, beside a pod that computes and stays throttled', async () => {
    const command = ['sh', '-c', computeUntil('/tmp/done')];
    await node.sleeper('burner', {}, { command, resources: { limits: { cpu: '300m' } } });
    await node.until('burner', isRunning);
    await node.sleeper('stuck', { restartPolicy: 'Never' }, { livenessProbe: check('sleep 3') });
    await node.until('stuck', (pod) => statusOf(pod)?.state?.terminated !== undefined);
    expect(await node.sh('burner', 'cat /sys/fs/cgroup/cpu.max')).toBe('30000 100000');
  });
});
