// Lists a pod's containers, and combines their diagnoses into the pod's.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { causeIn, isSameCause, ranked } from '../../causes/ranking.ts';
import type { Explanation } from '../../explanation.ts';
import type { ContainerOf } from './container.ts';
import { whoIs } from './pod-fields.ts';

/** Containers with their states, in the order in which they are started; init containers only while they matter. */
export function containersOf(pod: Pod): ContainerOf[] {
  // The others wait for the first init container that has not ended.
  for (const spec of pod.spec.initContainers ?? []) {
    const status = pod.status?.initContainerStatuses?.find(({ name }) => name === spec.name);
    if (!status || status.ready || status.state?.terminated?.exitCode === 0) continue;
    const container = {
      role: spec.restartPolicy === 'Always' ? 'sidecar' : 'init container',
      name: spec.name,
    } as const;
    return [{ pod, spec, status, container, who: whoIs({ container }) }];
  }

  const containers: ContainerOf[] = [];
  for (const spec of pod.spec.containers) {
    const status = pod.status?.containerStatuses?.find(({ name }) => name === spec.name);
    const container = pod.spec.containers.length > 1 ? ({ role: 'container', name: spec.name } as const) : undefined;
    if (status) containers.push({ pod, spec, status, container, who: whoIs({ container }) });
  }
  return containers;
}

export interface ContainerDiagnosis {
  of: ContainerOf;
  why: Explanation;
}

const hasRun = ({ status }: ContainerOf) => !status.state?.waiting || status.lastState?.terminated !== undefined;

/** The findings of a container other than the one that the pod's sentence is about. Each names its container. */
const attributedFindings = ({ of, why }: ContainerDiagnosis): Cause[] =>
  ranked(why.findings).map((each) => ({ ...each, subject: { kind: 'Container', name: of.spec.name } }));

/**
 * One container often fails because another does, so the findings of all are passed on. The sentence is that of one
 * that cannot even start, or else of the one with the best cause.
 */
export function combineFailures(all: readonly ContainerDiagnosis[]): Explanation | undefined {
  const stuck = all.filter(({ why }) => why.state === 'stuck');
  const [best] = ranked(stuck.flatMap(({ why }) => causeIn(why) ?? []));
  const first =
    stuck.find(({ of }) => !hasRun(of)) ?? stuck.find(({ why }) => causeIn(why) === best) ?? stuck[0] ?? all[0];
  if (!first) return undefined;

  // A fault of the whole pod, such as a failed mount, is the diagnosis of each of its containers.
  const cause = causeIn(first.why);
  const isShared = ({ why }: ContainerDiagnosis) => {
    const own = causeIn(why);
    return own && cause ? isSameCause(own, cause) : why.sentence === first.why.sentence;
  };
  const others = stuck.filter((each) => each !== first && !isShared(each));
  if (others.length === 0) return first.why;
  const { findings = [], facts = [], observations = [] } = first.why;
  return {
    ...first.why,
    findings: [...findings, ...others.flatMap(attributedFindings)],
    facts: [...others.flatMap(({ why }) => why.sentence || []), ...facts],
    observations: [...observations, ...others.flatMap(({ why }) => why.observations ?? [])],
  };
}
