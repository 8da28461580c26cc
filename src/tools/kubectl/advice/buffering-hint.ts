// The hint of `kubectl logs` for a Python program whose output is still in its buffer.

import { sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { describeBuffering, unbufferAdvice } from '../../../kubernetes/cri/buffered-python.ts';
import type { PodInspection } from '../../../kubernetes/cri/inspection.ts';
import type { KubectlIo } from '../io.ts';

const timeoutMs = 3000;
/** While a log is followed, the program may still be starting. */
const retryDelaysMs = [5000, 10_000, 20_000, 40_000];

async function inspect(io: KubectlIo, { metadata, spec }: Pod, stop?: AbortSignal): Promise<PodInspection | undefined> {
  const { signal, cancel } = timeoutSignal(io.clock, timeoutMs, stop);
  const path = apiPath`/api/v1/nodes/${spec.nodeName}/proxy/inspect/${metadata.namespace}/${metadata.name}`;
  const read = async () => (await io.fetch(path, { signal })).json();
  return abortable(read(), signal)
    .catch(() => undefined)
    .finally(cancel);
}

/** With `following`, checks again until that aborts. Never rejects. */
export async function hintAtBuffering(
  io: KubectlIo,
  { pod, container }: { pod: Pod; container: string },
  following?: AbortSignal,
): Promise<void> {
  const status = pod.status?.containerStatuses?.find(({ name }) => name === container);
  // Only Linux nodes can inspect a process.
  if (!io.hint || io.realCluster || !status?.state?.running || !status.containerID?.startsWith('crun:')) return;
  const delays = following ? [0, ...retryDelaysMs] : [0];
  for (const delay of delays) {
    if (delay) await sleep(io.clock, delay, following).catch(() => {});
    if (following?.aborted) return;
    const inspection = await inspect(io, pod, following ?? io.signal);
    const buffered = inspection?.containers?.find(({ name }) => name === container)?.bufferedPython;
    if (buffered) return io.hint(`${describeBuffering(buffered)} ${unbufferAdvice}`);
  }
}
