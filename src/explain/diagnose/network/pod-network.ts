// Explains a node that is NotReady for lack of a CNI configuration, and the pods that wait for it.

import { addons } from '../../../addons/registry.ts';
import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import { addonSpecOf, addonStatusOf } from '../../../kubernetes/api/addon-state.ts';
import type { Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { podCidrPending } from '../../../kubernetes/api/node-messages.ts';
import type { Cause } from '../../causes/cause.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import type { Explanation } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { defectIn, readyField } from './observations.ts';
import { podNetworkCauses } from './pod-network-causes.ts';

/** How long a new node may take to get its pod CIDR and its network pod. */
const nodeSetupMs = 30_000;
const pluginError = /Network plugin returns error: (?<error>(?:cni plugin not initialized|invalid cni config).*)/;

/** Omits a node that is still setting up its pod CIDR, which needs no add-on. */
function cniError(node: Node): string | undefined {
  const notReady = node.status?.conditions?.find(
    ({ type, status, message }) => type === 'Ready' && status === 'False' && !message?.includes(podCidrPending),
  );
  return notReady?.message?.match(pluginError)?.groups?.error;
}

/** A node without a pod CIDR has the same condition, even with the add-on. */
export const lacksPodNetwork = (node: Node): boolean => Boolean(node.spec?.podCIDR && cniError(node));

/** Explains a node that has waited too long for its pod CIDR. */
export function explainMissingCidr(reader: ClusterReader, node: Node): Explanation | undefined {
  const { metadata, spec } = node;
  if (spec?.podCIDR || elapsedSince(Date.parse(metadata.creationTimestamp ?? ''), reader.instant) < nodeSetupMs) {
    return undefined;
  }
  const place = defectIn(node, field(node, 'spec.podCIDR', undefined), readyField(node));
  return stuckOn(podNetworkCauses.podCidrUnassigned(place));
}

/** `symptom` is a sentence without its full stop. */
export async function explainPodNetwork(reader: ClusterReader, node: Node, symptom: string): Promise<Explanation> {
  const { name } = node.metadata;
  const error = cniError(node) ?? '';
  const place = locatedAt(readyField(node));
  const result = (state: Explanation['state'], cause: Cause): Explanation => ({
    state,
    sentence: `${symptom}.`,
    findings: [cause],
    facts: [`The kubelet on ${name} reports NetworkPluginNotReady: ${error}`, 'Only hostNetwork pods can start there.'],
    about: { kind: 'Node', name },
  });
  if (error.startsWith('invalid')) return result('stuck', podNetworkCauses.cniConfigurationInvalid(place));

  const addon = addons.find(({ podNetwork }) => podNetwork)?.name ?? '';
  const state = await reader.addonState();
  if (addonSpecOf(state, addon)?.state !== 'enabled') {
    return result('stuck', podNetworkCauses.networkAddonMissing({ ...place, addon }));
  }

  const set = addonStatusOf(state, addon).objects?.find(({ kind }) => kind === 'DaemonSet');
  const pod = set && (await reader.list<Pod>('Pod', set.metadata.namespace)).find(({ spec }) => spec.nodeName === name);
  const isNew = elapsedSince(Date.parse(node.metadata.creationTimestamp ?? ''), reader.instant) < nodeSetupMs;
  const cause = podNetworkCauses.cniNotInstalled({
    ...place,
    addon,
    daemonSet: set && keyOf(set),
    pod: pod && keyOf(pod),
  });
  return result(set && !pod && !isNew ? 'stuck' : 'waiting', cause);
}
