// Dependencies of the kubelet's HTTP handlers.

import type { Clock } from '../../../base/env/clock.ts';
import type { Labels } from '../../../base/lib/exposition.ts';
import type { Pod } from '../../api/generated/types.ts';
import type { PodInspector } from '../../cri/inspection.ts';
import type { NodeInfo, NodeOs } from '../../cri/node-os.ts';
import type { ContainerRuntime } from '../../cri/runtime.ts';
import type { RuntimePod } from '../pods/runtime-pod.ts';
import type { UsageMeter } from '../stats/usage.ts';

export interface ServerParts {
  runtime: ContainerRuntime & Partial<PodInspector>;
  meter: UsageMeter;
  /** Whether this is a hollow node, whose containers and resource usage are simulated. */
  hollow: boolean;
  os: NodeOs;
  clock: Clock;
  nodeName: string;
  configz?: object;
  machine(): NodeInfo;
  pods(): Pod[];
  pod(namespace: string, name: string): Pod | undefined;
  runtimePod(uid: string): RuntimePod | undefined;
  probeCounts(): [Labels, number][];
  /** The health check error, or undefined if healthy. */
  healthy(): string | undefined;
}

export class HttpError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/** Looks up a pod and its runtime state. Throws a 404 if it is unknown. */
export function findPod(
  parts: ServerParts,
  namespace: string,
  name: string,
): { pod: Pod; runtimePod: RuntimePod | undefined } {
  const pod = parts.pod(namespace, name);
  if (!pod) throw new HttpError(404, `pod "${name}" not found`);
  return { pod, runtimePod: parts.runtimePod(pod.metadata.uid ?? '') };
}
