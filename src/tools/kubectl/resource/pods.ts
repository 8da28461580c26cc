// Finds a workload's pods and a pod's default container.

import { CliError } from '../../../base/command/errors.ts';
import { sleep } from '../../../base/env/clock.ts';
import type { LabelSelector, Pod } from '../../../kubernetes/api/generated/types.ts';
import { formatLabelSelector } from '../../../kubernetes/api/selection/labels.ts';
import type { Kube } from '../kube.ts';
import { at } from '../object.ts';
import { type Info, listAll } from './builder.ts';

/** The label selector of a workload or service, as text. Throws for kinds that have none. */
function selectorOf(info: Info): string {
  const { object, resource } = info;
  const selector = at(object, 'spec', 'selector');
  if (selector && typeof selector === 'object' && !Array.isArray(selector)) {
    if (['Service', 'ReplicationController'].includes(resource.kind)) {
      return formatLabelSelector({ matchLabels: selector as { [key: string]: string } });
    }
    return formatLabelSelector(selector as LabelSelector);
  }
  throw new CliError(`cannot find pods of ${resource.kind.toLowerCase()}/${info.name}: it has no selector`);
}

const pollIntervalMs = 500;

/** Which pods come first, in order of importance. */
const preferences: ((pod: Pod) => boolean)[] = [
  ({ metadata }) => !metadata.deletionTimestamp,
  ({ spec }) => Boolean(spec.nodeName),
  ({ status }) => status?.phase === 'Running',
  ({ status }) => status?.phase === 'Pending',
  ({ status }) => (status?.conditions ?? []).some((each) => each.type === 'Ready' && each.status === 'True'),
];

function byPreference(a: Pod, b: Pod): number {
  for (const isPreferred of preferences) {
    if (isPreferred(a) !== isPreferred(b)) return isPreferred(a) ? -1 : 1;
  }
  return 0;
}

/** A workload's pods, ranked by readiness and phase. Waits up to `timeout` milliseconds for one to exist. */
export async function podsOfWorkload(kube: Kube, info: Info, timeout = 0): Promise<Pod[]> {
  const resource = await kube.discovery.find('pods');
  const list = await listAll(kube, resource, info.namespace, { selector: selectorOf(info) });
  if (list.items.length === 0 && timeout > 0) {
    await sleep(kube.io.clock, Math.min(timeout, pollIntervalMs), kube.signal);
    return podsOfWorkload(kube, info, timeout - pollIntervalMs);
  }
  return (list.items as unknown as Pod[]).sort(byPreference);
}

/** The annotated container, or else the first, with a notice if there are others. */
export function defaultContainer(kube: Kube, pod: Pod, quiet = false): string {
  const annotated = pod.metadata.annotations?.['kubectl.kubernetes.io/default-container'];
  const names = pod.spec.containers.map((each) => each.name);
  if (annotated && names.includes(annotated)) return annotated;
  const first = names[0] ?? '';
  const others = [
    ...names,
    ...(pod.spec.initContainers ?? []).map((each) => `${each.name} (init)`),
    ...(pod.spec.ephemeralContainers ?? []).map((each) => `${each.name} (ephem)`),
  ];
  if (others.length > 1 && !quiet)
    kube.err(`Defaulted container ${JSON.stringify(first)} out of: ${others.join(', ')}\n`);
  return first;
}
