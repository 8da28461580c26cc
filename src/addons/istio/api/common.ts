// Types that Istio's API groups share.

import type { KubernetesObject } from '../../../kubernetes/client/resources.ts';

export interface IstioObject<Spec> extends KubernetesObject {
  spec?: Spec;
}

/** The workloads that a policy applies to. Without any field, all those of its namespace. */
export interface PolicyTarget {
  selector?: { matchLabels?: Record<string, string> };
  targetRef?: TargetReference;
  targetRefs?: TargetReference[];
}

interface TargetReference {
  group?: string;
  kind: string;
  name: string;
  namespace?: string;
}
