// Reads the report about a node's systemd services from its console, for diagnoses.

import { type Clock, timeoutSignal } from '../base/env/clock.ts';
import { abortable } from '../base/lib/async/abortable.ts';
import type { NodeServicesReport } from '../kubernetes/kubelet/service/report.ts';
import type { Cluster } from './cluster.ts';
import { connectNode } from './node-client.ts';

const timeoutMs = 5000;

/** Undefined if the node does not respond, has no services, or has had no login that could have changed them. */
export async function readNodeServices(
  cluster: Cluster,
  node: string,
  clock: Clock,
): Promise<NodeServicesReport | undefined> {
  const { signal, cancel } = timeoutSignal(clock, timeoutMs);
  const read = async () => {
    const response = await connectNode(cluster, node).fetch('/services', { signal });
    return response.ok ? ((await response.json()) ?? undefined) : undefined;
  };
  return abortable(read(), signal)
    .catch(() => undefined)
    .finally(cancel);
}
