// Diagnoses nodes and Services that look healthy although the overlay is broken, and pods that wait for flanneld.

import { namespace } from '../../../addons/flannel/names.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { type ClusterReader, eventsAbout, keyOf } from '../../cluster-reader.ts';
import { objectList, readyField } from '../../diagnose/network/observations.ts';
import { logTail } from '../../diagnose/pods/log-lines.ts';
import type { Explanation } from '../../explanation.ts';
import { eventObservation, logged } from '../../observation.ts';
import type { Rule, Subjects } from '../../rules/rule.ts';
import type { AddonDiagnoses } from '../registry.ts';
import { flannelCauses } from './flannel-causes.ts';
import { daemonOn, lossTowards, overlayLoss } from './overlay.ts';

const routeError = /Error adding route to (?<subnet>\S+) via (?<gateway>\S+): Nexthop has invalid gateway/;

/** Every pod is in this state for a moment after its node boots, which must not be reported as stuck. */
async function waitingForSubnet(reader: ClusterReader, pod: Pod): Promise<Explanation | undefined> {
  const { spec, status, metadata } = pod;
  const hasNoSandbox = status?.conditions?.some(
    ({ type, status }) => type === 'PodReadyToStartContainers' && status === 'False',
  );
  if (!spec.nodeName || !hasNoSandbox || metadata.deletionTimestamp) return undefined;
  const events = await eventsAbout(reader, pod);
  const event = events.find(({ reason }) => reason !== 'Scheduled');
  if (!event?.message?.includes("'subnet.env' file")) return undefined;

  const daemon = await daemonOn(reader, spec.nodeName);
  const statuses = daemon?.status?.containerStatuses ?? [];
  const isCrashing = statuses.some(({ state }) => state?.waiting?.reason === 'CrashLoopBackOff');
  const details = {
    instance: spec.nodeName,
    node: spec.nodeName,
    pod: daemon?.metadata.name,
    isCrashing,
    evidence: [eventObservation(event)],
  };
  return {
    state: !daemon || isCrashing ? 'stuck' : 'waiting',
    sentence: '',
    findings: [flannelCauses.flannelSubnetMissing(details)],
    ...(daemon && { about: keyOf({ ...daemon, kind: 'Pod' }) }),
  };
}

const cutOffNode: Rule<Subjects['diagnosedObject']> = async (reader, { kind, object, state }) => {
  if (state !== 'ok' || kind !== 'Node') return undefined;
  const node = object.metadata.name;
  const pod = await daemonOn(reader, node);
  if (!pod || !isReady(pod)) {
    const evidence = [pod ? readyField(pod) : objectList('pods', namespace, await reader.list('Pod', namespace))];
    return flannelCauses.flannelDown({ instance: node, node, pod: pod?.metadata.name, evidence });
  }
  const line = (await logTail(reader, pod, 'kube-flannel'))?.findLast((each) => routeError.test(each));
  if (!line) return lossTowards(reader, [node]);
  const { subnet = '', gateway = '' } = routeError.exec(line)!.groups!;
  return flannelCauses.flannelRouteRefused({ node, subnet, gateway, evidence: [logged(pod, 'kube-flannel', [line])] });
};

/** A client whose DNS queries are lost never dials the Service, so there may be no other evidence. */
const cutOffService: Rule<Subjects['diagnosedObject']> = (reader, { kind, pods, state }) => {
  const nodes = pods.flatMap(({ spec }) => (spec.hostNetwork ? [] : (spec.nodeName ?? [])));
  return state === 'ok' && kind === 'Service' ? lossTowards(reader, nodes) : undefined;
};

export const diagnoses: AddonDiagnoses = {
  byKind: { Pod: (reader, pod) => waitingForSubnet(reader, pod as Pod) },
  packetLoss: overlayLoss,
  rules: { diagnosedObject: [cutOffNode, cutOffService] },
};
