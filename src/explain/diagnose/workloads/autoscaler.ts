// Why a HorizontalPodAutoscaler does not scale its target, or scales it by the wrong pods.

import type { Deployment, Pod, PodSpec, V2HorizontalPodAutoscaler } from '../../../api/generated/types.ts';
import { matches } from '../../../api/selection/requirement.ts';
import { pluralize } from '../../../lib/pluralize.ts';
import { argsOf, type ClusterReader, find, findSimilarName, podsOf } from '../../cluster-reader.ts';
import { closestMatch, code, type Explanation, finding, namespaceFlag, sentence, stuckOn } from '../../explanation.ts';
import { outdatedPod } from './pod-replacement.ts';
import { titleOf } from './pod-template.ts';

const nextSync = 'The autoscaler checks it every 15 s.';
const scalableKinds = ['Deployment', 'StatefulSet', 'ReplicaSet'];
const missingRequestError = /missing request for (?<resource>\S+)/;
const podInError = /of Pod (?<name>\S+)/;
const containerInError = /in container (?<name>\S+)/;

export async function explainAutoscaler(reader: ClusterReader, hpa: V2HorizontalPodAutoscaler): Promise<Explanation> {
  const { apiVersion, kind, name } = hpa.spec.scaleTargetRef;
  const key = { kind, name, namespace: hpa.metadata.namespace };
  const why = explainConditions(hpa);
  const unable =
    hpa.status?.conditions?.find(({ type, status }) => type === 'AbleToScale' && status === 'False')?.message ?? '';
  const suggestion = unable.includes('no matches for kind') ? closestMatch(kind, scalableKinds) : undefined;
  if (suggestion) {
    return stuckOn(
      finding(
        `Its scaleTargetRef is the kind ${code(kind)} in ${code(apiVersion ?? '')}, which the cluster does not serve. Did you mean ${code(suggestion)} in \`apps/v1\`?`,
        'Correct scaleTargetRef.',
      ),
    );
  }

  const target = scalableKinds.includes(kind) ? await find<Deployment>(reader, key) : undefined;
  if (/not found/.test(unable)) {
    return target
      ? { state: 'waiting', sentence: `Its scale target exists now. ${nextSync}` }
      : { ...why, sentence: why.sentence + (await findSimilarName(reader, key)) };
  }
  if (!target) return why;

  const own = await podsOf(reader, target, kind);
  const inactive = hpa.status?.conditions?.find(({ type, status }) => type === 'ScalingActive' && status === 'False');
  if (inactive?.reason === 'ScalingDisabled') {
    if (target.spec.replicas !== 0) return { state: 'waiting', sentence: `Its target has been scaled up. ${nextSync}` };
    const command = `kubectl scale ${kind.toLowerCase()} ${argsOf(target)} --replicas=${hpa.spec.minReplicas ?? 1}`;
    return { ...why, fix: { text: 'Scale it up to enable autoscaling again.', command } };
  }

  const resource = missingRequestError.exec(inactive?.message ?? '')?.groups?.resource;
  if (resource) {
    const named = podInError.exec(inactive?.message ?? '')?.groups?.name ?? '';
    const missing = await missingRequest(reader, { ...target, kind }, own, { resource, named }, why);
    if (missing) return missing;
  }
  const foreign = (await reader.list<Pod>('Pod', key.namespace)).find(
    (pod) =>
      !own.includes(pod) && !pod.metadata.deletionTimestamp && matches(target.spec.selector, pod.metadata.labels),
  );
  if (!foreign) return why;
  return {
    ...why,
    warning: why.state === 'ok',
    sentence: `${why.sentence} The selector of its target also matches ${foreign.metadata.name}, which the target does not own, so that pod's metrics count too.`,
    fix: {
      text: 'Give each workload a selector that matches only its own pods.',
      command: `kubectl get pods${namespaceFlag(key.namespace)} --show-labels`,
    },
  };
}

/** Undefined if the request is missing from the pod `named`, and the target does not own it. */
async function missingRequest(
  reader: ClusterReader,
  target: Deployment,
  pods: readonly Pod[],
  { resource, named }: { resource: string; named: string },
  why: Explanation,
): Promise<Explanation | undefined> {
  // A request defaults to the limit.
  const withoutRequests = (spec: PodSpec | undefined) =>
    [
      ...(spec?.containers ?? []),
      ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always'),
    ]
      .filter(({ resources }) => !(resources?.requests?.[resource] ?? resources?.limits?.[resource]))
      .map(({ name }) => name);
  const [container] = withoutRequests(target.spec.template.spec);
  if (container) {
    const amount = resource === 'cpu' ? '100m' : '64Mi';
    return {
      ...why,
      fix: {
        text: `Add resources.requests.${resource} to the container ${code(container)} of the ${titleOf(target)}.`,
        command: `kubectl set resources ${target.kind?.toLowerCase()} ${argsOf(target)} -c ${container} --requests=${resource}=${amount}`,
      },
    };
  }

  const pod = pods.find(({ spec }) => withoutRequests(spec).length > 0);
  const outdated = pod && (await outdatedPod(reader, pod));
  if (outdated?.fix) {
    return { ...why, sentence: `${why.sentence} ${pod?.metadata.name}: ${outdated.text}`, fix: outdated.fix };
  }
  if (pod && !outdated) {
    return {
      ...why,
      fix: { text: `The template has requests, but ${pod.metadata.name} does not. Check for an injected container.` },
    };
  }

  const other = await find<Pod>(reader, { kind: 'Pod', namespace: target.metadata.namespace, name: named });
  if (other && !other.metadata.deletionTimestamp && !pods.includes(other)) return undefined;
  return { state: 'waiting', sentence: `The template of its target has ${resource} requests now. ${nextSync}` };
}

function explainConditions(hpa: V2HorizontalPodAutoscaler): Explanation {
  const { spec, status } = hpa;
  const target = `${spec?.scaleTargetRef.kind} \`${spec?.scaleTargetRef.name}\``;
  const condition = (type: string) => status?.conditions?.find((each) => each.type === type);
  const able = condition('AbleToScale');
  if (able?.status === 'False') {
    if (/not found/.test(able.message ?? '')) {
      return {
        state: 'stuck',
        sentence: `Its scale target, ${target}, does not exist.`,
        fix: { text: 'Correct scaleTargetRef.' },
      };
    }
    return { state: 'stuck', sentence: `It cannot scale ${target}: ${sentence(able.message ?? '')}` };
  }

  const active = condition('ScalingActive');
  if (active?.status === 'False') {
    const message = active.message ?? '';
    const resource = missingRequestError.exec(message)?.groups?.resource;
    if (resource) {
      const name = containerInError.exec(message)?.groups?.name;
      const container = name ? `the container ${name}` : 'a container';
      return {
        state: 'stuck',
        sentence: `It cannot compute the utilization of ${target}: that is a percentage of the ${resource} request, and ${container} has no such request.`,
        facts: [message],
      };
    }
    if (active.reason === 'ScalingDisabled') {
      return { state: 'stuck', sentence: `${target} is scaled to 0, which disables autoscaling.` };
    }
    return { state: 'stuck', sentence: `It cannot get its metrics: ${sentence(active.message ?? '')}` };
  }
  if (!active) return { state: 'waiting', sentence: 'It has not evaluated its metrics yet.' };

  const limited = condition('ScalingLimited');
  if (limited?.status === 'True') {
    return {
      state: 'ok',
      sentence: `It keeps ${target} at ${pluralize(status?.desiredReplicas ?? 0, 'pod')}, and scaling is limited: ${sentence(limited.message ?? '')}`,
    };
  }
  return {
    state: 'ok',
    sentence: `It keeps ${target} at ${pluralize(status?.desiredReplicas ?? 0, 'pod')} (between ${spec?.minReplicas ?? 1} and ${spec?.maxReplicas}).`,
  };
}
