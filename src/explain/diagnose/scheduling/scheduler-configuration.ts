// Checks whether the scheduler configuration explains why no scheduler has processed a pod.

import type { ConfigMap, Pod } from '../../../kubernetes/api/generated/types.ts';
import { podRequests } from '../../../kubernetes/scheduler/cache/resources.ts';
import { type ClusterReader, eventsAbout, find, keyOf } from '../../cluster-reader.ts';
import { eventObservation, field, locatedAt } from '../../observation.ts';
import type { Rule } from '../../rules/rule.ts';
import { schedulingCauses } from './scheduling-causes.ts';

const profileName = /schedulerName["']?:\s*["']?(?<name>[^\s"',}]+)/g;

const findConfiguration = (reader: ClusterReader) =>
  find<ConfigMap>(reader, { kind: 'ConfigMap', namespace: 'kube-system', name: 'kube-scheduler' });

/**
 * The pod's extended resources that the scheduler leaves to an extender: its configuration names them, and its
 * `message` does not report a lack of them.
 */
export async function delegatedResources(reader: ClusterReader, pod: Pod, message: string): Promise<string[]> {
  const requested = [...podRequests(pod).keys()];
  const candidates = requested.filter((name) => name.includes('/') && !message.includes(`Insufficient ${name}`));
  if (candidates.length === 0) return [];
  const text = (await findConfiguration(reader))?.data?.['config.yaml'] ?? '';
  return candidates.filter((name) => text.includes(name));
}

export const invalidSchedulerConfiguration: Rule<Pod> = async (reader) => {
  const map = await findConfiguration(reader);
  if (map?.data?.['config.yaml'] === undefined) return undefined;
  const event = (await eventsAbout(reader, map)).find(
    ({ reason, involvedObject }) =>
      reason === 'InvalidConfiguration' && involvedObject.resourceVersion === map.metadata.resourceVersion,
  );
  if (!event) return undefined;
  return schedulingCauses.schedulerMisconfigured({
    object: keyOf(map),
    evidence: [eventObservation(event)],
    message: event.message ?? '',
  });
};

export const unknownScheduler: Rule<Pod> = async (reader, pod) => {
  const text = (await findConfiguration(reader))?.data?.['config.yaml'] ?? '';
  const named = [...text.matchAll(profileName)].map(({ groups }) => groups?.name ?? '');
  const profiles = named.length > 0 ? named : ['default-scheduler'];
  const { schedulerName: scheduler = 'default-scheduler' } = pod.spec;
  if (profiles.includes(scheduler)) return undefined;
  const unhandled = field(pod, 'status.conditions[PodScheduled]', undefined);
  return schedulingCauses.schedulerUnknown({
    ...locatedAt(field(pod, 'spec.schedulerName', scheduler), unhandled),
    scheduler,
    profiles,
  });
};
