// Finds the pod spec and the containers of a pod or a workload.

import { CliError } from '../../../base/command/errors.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import type { Container } from '../../../kubernetes/api/generated/types.ts';
import { at, groupVersion, type KubeObject } from '../object.ts';
import { nameOf } from '../rest/discovery.ts';

/** The path of a kind's pod spec, if it has one. */
export function podSpecPath(kind: string): string[] | undefined {
  if (kind === 'Pod') return ['spec'];
  if (kind === 'CronJob') return ['spec', 'jobTemplate', 'spec', 'template', 'spec'];
  return ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job', 'ReplicationController'].includes(kind)
    ? ['spec', 'template', 'spec']
    : undefined;
}

/** Throws if the object has none. */
export function podSpec(object: KubeObject): {
  containers: Container[];
  initContainers?: Container[];
  serviceAccountName?: string;
} {
  const path = podSpecPath(object.kind);
  const spec = path && at(object, ...path);
  if (!spec) {
    const { group, version } = groupVersion(object.apiVersion);
    throw new CliError(
      `${nameOf({ kind: object.kind, group }, object.metadata.name ?? '')} the object is not a pod or does not have a pod template: *${version}.${object.kind}`,
    );
  }
  return spec as never;
}

export function matchingContainers(spec: ReturnType<typeof podSpec>, pattern: string): Container[] {
  return [...spec.containers, ...(spec.initContainers ?? [])].filter((each) => matchesGlob(pattern, each.name));
}
