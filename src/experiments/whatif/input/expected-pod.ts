// Predicts the resources of a workload's pods, for planning before any simulation has created one.

import type { LimitRange, Pod } from '../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { allContainers, ofKind, templateOf } from './workloads.ts';

/** With the requests and limits that the API server and the LimitRanges among `objects` would add. */
export function expectedPod(workload: KubeObject, objects: readonly KubeObject[]): Pod {
  const { metadata, spec } = templateOf(workload);
  const pod = { metadata, spec: structuredClone(spec) } as Pod;
  const items = ofKind<LimitRange>(objects, 'LimitRange')
    .filter((range) => range.metadata.namespace === workload.metadata.namespace)
    .flatMap((range) => range.spec?.limits ?? [])
    .filter(({ type }) => type === 'Container');
  for (const container of allContainers(pod.spec)) {
    let limits = { ...container.resources?.limits };
    let requests = { ...limits, ...container.resources?.requests };
    for (const item of items) {
      limits = { ...item.max, ...item.default, ...limits };
      requests = { ...item.min, ...item.max, ...item.default, ...item.defaultRequest, ...requests };
    }
    container.resources = { limits, requests };
  }
  return pod;
}
