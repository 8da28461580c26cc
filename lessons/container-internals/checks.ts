import type { Node } from '../../src/kubernetes/api/generated/types.ts';
import { parseQuantity } from '../../src/kubernetes/api/quantity.ts';
import { type Check, isReady } from '../../src/lessons/check.ts';
import { podNamed } from '../_helpers/queries.ts';

/** "c", a mode such as "c---------", or words such as "a character device". */
const characterDevice = /^(c[-rwx]*$|(a )?char)/i;
const separatorsAndUnit = /[\s,]|bytes$/gi;
const nanosPerUnit = 1_000_000_000n;

export const checks: Record<string, Check> = {
  kernel: async (look) => {
    const pod = await podNamed(look, 'demo');
    if (!pod) return 'There is no pod named demo. Press Reset to restore it.';
    const node = await look.get<Node>(`/api/v1/nodes/${pod.spec.nodeName}`);
    // the suffix after the version number is optional
    return (
      `${node?.status?.nodeInfo?.kernelVersion}-`.startsWith(`${look.answer}-`) ||
      `${look.answer} is not the kernel version of ${pod.spec.nodeName}. See kubectl get nodes -o wide.`
    );
  },

  mark: async ({ answer = '' }) =>
    characterDevice.test(answer) || 'Run ls -l upper and read the first character of the line for old.txt.',

  limit: async (look) => {
    const limit = (await podNamed(look, 'demo'))?.spec.containers[0]?.resources?.limits?.['memory'];
    if (limit === undefined) return 'There is no pod named demo with a memory limit. Press Reset to restore it.';
    const bytes = String(parseQuantity(limit).nanos / nanosPerUnit);
    return look.answer?.replace(separatorsAndUnit, '') === bytes || `That is not the number of bytes in ${limit}.`;
  },

  together: async (look) => {
    const pod = await podNamed(look, 'demo-pair');
    if (!pod) return 'There is no pod named demo-pair. Apply internals-pair.yaml.';
    if (pod.spec.containers.length < 2) return 'The pod must keep both containers.';
    if (pod.spec.hostPID) return 'hostPID exposes all processes of the node. Share a namespace within the pod only.';
    if (!pod.spec.shareProcessNamespace) return 'Each container still has its own PID namespace.';
    return isReady(pod) || 'The pod is not ready yet.';
  },
};
