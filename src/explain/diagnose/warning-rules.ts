// Which objects each check of pods, policies and storage applies to.

import type { Service } from '../../kubernetes/api/generated/types.ts';
import { describeCause } from '../causes/render.ts';
import { keyOf, newest, podsOf } from '../cluster-reader.ts';
import type { DiagnosedObject } from '../evidence/evidence.ts';
import { controlledBy } from '../evidence/subject.ts';
import { joinSentences } from '../explanation.ts';
import type { Rule } from '../rules/rule.ts';
import { chartWarnings } from './helm/values.ts';
import { ingressLimits, untranslatedPolicyPort } from './network/service-policies.ts';
import { bufferedOutput } from './pods/buffered-output.ts';
import { specWarnings } from './pods/pod-warnings.ts';
import { ignoredSignal } from './pods/process.ts';
import { restartWarning } from './pods/restarts.ts';
import { unappliedChanges } from './unapplied.ts';
import { unitMistakes } from './units.ts';
import { outdatedPod } from './workloads/pod-replacement.ts';

type ObjectRule = Rule<DiagnosedObject>;

const replicatedKinds = /^(?:Deployment|\w+Set)$/;
const programKinds = /^(?:Pod|Deployment|\w+Set|Job)$/;
/** Every built-in kind but NetworkPolicy, and custom resources that route requests. */
const kindsWithUnappliedChanges = /^(?!NetworkPolicy)\w+$|^(?:\w+Route|VirtualService)\./;

/** A pod that stands for an object whose status is fine. */
const healthyPod = ({ kind, pods, state }: DiagnosedObject) =>
  state === 'ok' && kind !== 'Namespace' ? pods[0] : undefined;

export const recentRestart: ObjectRule = async (reader, { object, state }) => {
  const isRunning = state === 'ok' || (object.kind === 'Job' && state === 'waiting');
  const pod = isRunning ? newest(await podsOf(reader, object)) : undefined;
  if (!pod || (await outdatedPod(reader, pod))) return undefined;
  const restart = await restartWarning(reader, pod);
  return restart && pod !== object ? { ...restart, subject: keyOf(pod) } : restart;
};

export const specMistakes: ObjectRule = async (reader, { object }) => {
  const pod = newest(await podsOf(reader, object));
  if (!pod) return unitMistakes(object);
  // Its template may have been corrected already.
  return (await outdatedPod(reader, pod)) ? undefined : specWarnings(reader, pod);
};

export const policyLimits: ObjectRule = async (reader, subject) => {
  const { kind, object, pods } = subject;
  const limits = kind === 'Service' ? await ingressLimits(reader, object as Service, pods) : undefined;
  const admitsNoClient = typeof limits === 'object';
  const pod = healthyPod(subject);
  return pod && !admitsNoClient ? [limits, await untranslatedPolicyPort(reader, pod)] : limits;
};

export const changesWithoutEffect: ObjectRule = (reader, subject) =>
  healthyPod(subject) && kindsWithUnappliedChanges.test(subject.kind)
    ? unappliedChanges(reader, subject.pods)
    : undefined;

export const slowTermination: ObjectRule = async (reader, subject) => {
  if (!healthyPod(subject) || !replicatedKinds.test(subject.kind)) return undefined;
  const pod = (await controlledBy(reader, subject.object)).find(({ metadata }) => metadata.deletionTimestamp);
  const ignored = pod && (await ignoredSignal(reader, pod));
  if (!ignored) return undefined;
  const { text, fix } = describeCause(ignored);
  return joinSentences(`The pod ${pod.metadata.name} is terminating.`, text, fix?.text);
};

export const withheldOutput: ObjectRule = (reader, subject) => {
  const pod = healthyPod(subject);
  return pod && programKinds.test(subject.kind) ? bufferedOutput(reader, pod) : undefined;
};

export const chartMistakes: ObjectRule = (reader, { object }) => chartWarnings(reader, object);
