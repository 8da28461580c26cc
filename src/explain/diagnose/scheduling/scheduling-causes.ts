// The causes for which a pod has no node, other than a single refusal (refusal-causes.ts).

import { pluralize } from '../../../base/lib/pluralize.ts';
import { defineCauses } from '../../causes/cause.ts';
import { describeCause } from '../../causes/render.ts';
import { code, formatList, namespaceFlag, type ObjectKey, sentence } from '../../explanation.ts';
import { clauseOf, type Refusal } from './refusal-causes.ts';

export const schedulingCauses = defineCauses({
  schedulingGated({ gates }: { gates: string[] }) {
    const [noun, pronoun] = gates.length === 1 ? ['gate', 'it'] : ['gates', 'them'];
    return {
      text: `It is SchedulingGated: the scheduler skips it because of the scheduling ${noun} ${formatList(gates.map(code))}, until a client removes ${pronoun}. There is no time limit.`,
      advice: {
        text: 'Wait for the controller that set the gate, or remove it from spec.schedulingGates.',
        outsidePod: true,
      },
    };
  },
  schedulerMisconfigured: ({ message }: { message: string }) => ({
    text: `The scheduler cannot start, because its configuration is invalid: ${message}`,
    advice: 'Correct the ConfigMap kube-scheduler in kube-system, or delete it.',
  }),
  schedulerUnknown: ({ scheduler, profiles }: { scheduler: string; profiles: string[] }) => ({
    text: `It specifies the scheduler ${code(scheduler)}, and no scheduler has handled it. The built-in scheduler handles only ${formatList(profiles.map(code))}.`,
    advice: {
      text: 'Set spec.schedulerName to a running scheduler, run that scheduler, or make it a profile in the ConfigMap kube-scheduler of kube-system.',
      command: 'kubectl get pods,leases -A',
    },
  }),
  extenderFailed: ({ message }: { message: string }) => ({
    text: sentence(`The scheduler cannot place it, because the ${message}`),
    advice: { text: 'Start or fix the extender.', outsidePod: true },
    recovery: 'The scheduler retries the pod by itself.',
  }),
  clusterHasNoNodes: () => 'The cluster has no nodes.',
  refusedByScheduler: ({ message }: { message: string }) => sentence(`It is unschedulable: ${message}`),
  /** `easiest` is the refusal to remove. */
  refusedForSeveralReasons: ({ refusals, easiest }: { refusals: Refusal[]; easiest: Refusal | undefined }) => ({
    text: `It is unschedulable: ${refusals.map(clauseOf).join('; ')}.`,
    advice: easiest && describeCause(easiest).fix,
  }),

  resourceClaimMissing({ missing: { kind, namespace, name } }: { missing: ObjectKey }) {
    const what = kind === 'ResourceClaim' ? 'the ResourceClaim' : 'a ResourceClaim created from the template';
    return {
      text: `It needs ${what} ${code(name)}, and there is no ${kind} of that name.`,
      advice: {
        text: 'Create it, or correct the name.',
        command: `kubectl get ${kind.toLowerCase()}s${namespaceFlag(namespace)}`,
      },
    };
  },
  deviceClassMissing: ({ object, deviceClass }: { object: ObjectKey; deviceClass: string }) => ({
    text: `Its ResourceClaim ${code(object.name)} requests devices of the class ${code(deviceClass)}, and there is no DeviceClass of that name.`,
    advice: { text: 'Create the class, or name another.', command: 'kubectl get deviceclasses' },
  }),
  devicesUnavailable(cause: {
    object: ObjectKey;
    wanted: { count: number | 'all'; deviceClass: string }[];
    devices: number;
  }) {
    const wanted = new Set(cause.wanted.map(({ count, deviceClass }) => `${count} of ${code(deviceClass)}`));
    const have = cause.devices
      ? `of the ${pluralize(cause.devices, 'device')} in ResourceSlices no node has enough that match and are free`
      : 'no ResourceSlice lists any device';
    const text = cause.devices
      ? 'Request fewer or other devices, or release allocated ones.'
      : 'Install a driver that publishes devices.';
    return {
      text: `Its ResourceClaim ${code(cause.object.name)} requests devices (${formatList([...wanted])}), and ${have}.`,
      advice: { text, command: 'kubectl get resourceslices,resourceclaims -A' },
    };
  },
});
