// Why all replicas were on the nodes that were lost or drained.

import type { LabelSelector, Node, PodAffinityTerm } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { findUntoleratedTaint, requiredNodeAffinityMatches } from '../../../kubernetes/client/index.ts';
import type { Cause, DecidingField } from './cause.ts';
import type { PodHistory } from './history.ts';
import { availableNodes, keepsData, podField, type Subject, workloadField } from './subject.ts';
import type { FailureDomain } from './types/placement.ts';
import { sharedVolumeCause } from './volume-causes.ts';

export const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';

/** A topology spread constraint or a term of pod anti-affinity. */
interface SpreadingRule {
  topologyKey: string;
  labelSelector?: LabelSelector;
  /** In the pod's spec. */
  path: string;
  /** The field that makes it only a preference, if it is one. */
  preference?: string;
  maxSkew?: number;
}

function spreadingRules({ podSpec }: Subject): SpreadingRule[] {
  const constraints = (podSpec.topologySpreadConstraints ?? []).map((constraint, index): SpreadingRule => {
    const path = `topologySpreadConstraints[${index}]`;
    const isPreference = constraint.whenUnsatisfiable === 'ScheduleAnyway';
    return { ...constraint, path, preference: isPreference ? `${path}.whenUnsatisfiable` : undefined };
  });
  const antiAffinity = podSpec.affinity?.podAntiAffinity;
  const requiredTerms = (antiAffinity?.[required] ?? []).map((term, index) => ({
    ...term,
    path: `affinity.podAntiAffinity.${required}[${index}]`,
  }));
  const preference = `affinity.podAntiAffinity.${preferred}`;
  const preferredTerms = (antiAffinity?.[preferred] ?? []).map(({ podAffinityTerm }, index) => ({
    ...podAffinityTerm,
    path: `${preference}[${index}].podAffinityTerm`,
    preference,
  }));
  return [...constraints, ...requiredTerms, ...preferredTerms];
}

/** The field that keeps a pod off `node`, of those that select nodes. */
export function nodeSelectionField(subject: Subject, node: Node): DecidingField | undefined {
  const { podSpec } = subject;
  // A bare pod gets its nodeName from the scheduler.
  const isAssigned = podSpec.nodeName && subject.name.kind !== 'Pod';
  if (isAssigned && podSpec.nodeName !== node.metadata.name) return podField(subject, 'nodeName');
  if (!matches({ matchLabels: podSpec.nodeSelector }, node.metadata.labels)) return podField(subject, 'nodeSelector');
  if (requiredNodeAffinityMatches({ spec: podSpec }, node)) return undefined;
  return podField(subject, `affinity.nodeAffinity.${required}`);
}

function domainOf({ evidence }: Subject, usedNodes: number): FailureDomain {
  if (evidence.disruptions.some(({ type }) => type === 'loseZone')) return 'zone';
  if (evidence.disruptions.some(({ type }) => type === 'loseRack')) return 'rack';
  return usedNodes === 1 ? 'node' : 'nodes';
}

function notSpreadCause(subject: Subject, domain: FailureDomain, otherNodes: readonly Node[]): Cause {
  const { evidence, disruptedNodes, podLabels } = subject;
  const disrupted = evidence.history.nodes.filter(({ metadata }) => disruptedNodes.has(metadata.name));
  const selectsOwnPods = ({ labelSelector }: SpreadingRule) => !!labelSelector && matches(labelSelector, podLabels);
  // Spreading by a label helps only if the disrupted nodes share a value that another node lacks.
  function separates({ topologyKey }: SpreadingRule): boolean {
    const values = new Set(disrupted.map(({ metadata }) => metadata.labels?.[topologyKey]));
    const hasOther = otherNodes.some(({ metadata }) => !values.has(metadata.labels?.[topologyKey]));
    return hasOther && (values.size === 1 || domain === 'nodes' || domain === 'node');
  }

  const rules = spreadingRules(subject);
  const flawed = (flaw: Extract<Cause, { type: 'notSpread' }>['flaw'], path: string): Cause => ({
    type: 'notSpread',
    domain,
    flaw,
    ...podField(subject, path),
  });
  const effective = rules.filter((rule) => selectsOwnPods(rule) && separates(rule));
  const skewed = effective.find(({ preference, maxSkew = 1 }) => !preference && maxSkew > 1);
  if (skewed) return flawed('allowsSkew', `${skewed.path}.maxSkew`);
  const preference = effective.find((rule) => rule.preference)?.preference;
  if (preference) return flawed('preferred', preference);
  if (effective[0]) return flawed('appliedEarlier', effective[0].path);

  // Anti-affinity to another workload's pods is deliberate, and no attempt to spread.
  const selectsAnyPod = ({ labelSelector }: SpreadingRule) =>
    !!labelSelector && evidence.history.pods.some(({ pod }) => matches(labelSelector, pod.metadata.labels));
  const mistaken = rules.find((rule) => !selectsOwnPods(rule) && (rule.maxSkew !== undefined || !selectsAnyPod(rule)));
  if (mistaken) return flawed('selectsOtherPods', `${mistaken.path}.labelSelector`);
  const other = rules.find(selectsOwnPods);
  return other ? flawed('otherTopology', `${other.path}.topologyKey`) : flawed('missing', 'topologySpreadConstraints');
}

export const toleratedNodes = (subject: Subject): Node[] =>
  availableNodes(subject).filter(({ spec }) => !findUntoleratedTaint(spec?.taints, subject.podSpec.tolerations));

/** The field that allows the workload's pods on no remaining node, or the lack of any such node. */
export function confinementCause(subject: Subject): Cause | undefined {
  if (availableNodes(subject).length === 0) return { type: 'noNodeLeft', object: subject.name };
  const tolerated = toleratedNodes(subject);
  if (tolerated.length === 0) return { type: 'unschedulable', rule: 'taint', ...podField(subject, 'tolerations') };
  const fields = tolerated.map((node) => nodeSelectionField(subject, node));
  return fields.includes(undefined) ? undefined : { type: 'confinedToNodes', ...fields[0]! };
}

/** Pod affinity matters only if the domain that it drew the pods to has no node left. */
function attractionCause(subject: Subject, victims: readonly PodHistory[]): Cause | undefined {
  const usedNode = subject.evidence.history.nodes.find(
    ({ metadata }) => metadata.name === victims[0]!.pod.spec.nodeName,
  );
  function isDomainGone({ topologyKey }: PodAffinityTerm): boolean {
    const domain = usedNode?.metadata.labels?.[topologyKey];
    return (
      domain !== undefined && !availableNodes(subject).some(({ metadata }) => metadata.labels?.[topologyKey] === domain)
    );
  }
  const affinity = subject.podSpec.affinity?.podAffinity;
  const terms = {
    [required]: affinity?.[required] ?? [],
    [preferred]: (affinity?.[preferred] ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  };
  const strength = ([required, preferred] as const).find((each) => terms[each].some(isDomainGone));
  return strength && { type: 'drawnTogether', ...podField(subject, `affinity.podAffinity.${strength}`) };
}

/** `victims` are several pods, all of which were on disrupted nodes. */
export function placementCause(subject: Subject, victims: readonly PodHistory[]): Cause {
  const confinement = confinementCause(subject);
  if (confinement) return confinement;
  const usedNodes = new Set(victims.map(({ pod }) => pod.spec.nodeName)).size;
  const sharedVolume = usedNodes === 1 ? sharedVolumeCause(subject, victims) : undefined;
  if (sharedVolume) return sharedVolume;

  const attraction = attractionCause(subject, victims);
  if (attraction) return attraction;

  const domain = domainOf(subject, usedNodes);
  const isFullySpread = domain === 'nodes' && usedNodes === victims.length;
  if (isFullySpread) {
    return { type: 'tooFewReplicas', keepsData: keepsData(subject), ...workloadField(subject, 'spec.replicas') };
  }
  return notSpreadCause(subject, domain, availableNodes(subject));
}
