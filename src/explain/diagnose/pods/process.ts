// Finds a container whose main process does not receive the stop signal.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { keyOf } from '../../cluster-reader.ts';
import { record } from '../../observation.ts';
import { podCauses } from './pod-causes.ts';

export async function ignoredSignal(reader: ClusterReader, pod: Pod): Promise<Cause | undefined> {
  const inspected = await reader.inspect(pod);
  for (const { name, ignoresStop = [] } of inspected?.containers ?? []) {
    const [main, child] = ignoresStop;
    if (!main) continue;
    return podCauses.stopSignalIgnored({
      object: keyOf(pod),
      evidence: [record(pod, `The processes of ${name}, from PID 1: ${ignoresStop.join(', ')}`)],
      name,
      main,
      child: main.endsWith('sh') ? child : undefined,
      graceSeconds: pod.spec.terminationGracePeriodSeconds ?? 30,
    });
  }
  return undefined;
}
