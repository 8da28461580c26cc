// Checks whether the scheduler configuration explains why no scheduler has processed a pod.

import type { ConfigMap } from '../../../api/generated/types.ts';
import { type ClusterReader, eventsAbout, find, keyOf } from '../../cluster-reader.ts';
import { code, type Explanation, formatList } from '../../explanation.ts';

const profileName = /schedulerName["']?:\s*["']?(?<name>[^\s"',}]+)/g;

/** Why the scheduler's configuration keeps it from handling this spec.schedulerName, if it does. */
export async function whyNotScheduled(reader: ClusterReader, schedulerName: string): Promise<Explanation | undefined> {
  const map = await find<ConfigMap>(reader, { kind: 'ConfigMap', namespace: 'kube-system', name: 'kube-scheduler' });
  const text = map?.data?.['config.yaml'];
  if (map && text !== undefined) {
    const invalidEvent = (await eventsAbout(reader, map)).find(
      ({ reason, involvedObject }) =>
        reason === 'InvalidConfiguration' && involvedObject.resourceVersion === map.metadata.resourceVersion,
    );
    if (invalidEvent) {
      return {
        state: 'stuck',
        sentence: `The scheduler cannot start, because its configuration is invalid: ${invalidEvent.message}`,
        fix: { text: 'Correct the ConfigMap kube-scheduler in kube-system, or delete it.' },
        about: keyOf(map),
      };
    }
  }

  const profiles = [...(text ?? '').matchAll(profileName)].map(({ groups }) => groups?.name ?? '');
  const names = profiles.length > 0 ? profiles : ['default-scheduler'];
  if (names.includes(schedulerName)) return undefined;
  return {
    state: 'stuck',
    sentence: `It specifies the scheduler \`${schedulerName}\`, and no scheduler has handled it. Likely cause: none of that name is running.`,
    facts: [`The built-in scheduler handles ${formatList(names.map(code))}.`],
    fix: {
      text: 'Set spec.schedulerName to a running scheduler, run that scheduler, or make it a profile in the ConfigMap kube-scheduler of kube-system.',
      command: 'kubectl get pods,leases -A',
    },
  };
}
