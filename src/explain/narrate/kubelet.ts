// Describes a kubelet's decision about a pod.

import type { StopReason } from '../../base/env/intent.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { intentOf, intentsOf, isIdle } from '../../base/trace/intents.ts';
import { innermost, missingExecutable } from '../diagnose/containers/runtime-error.ts';
import { formatList, sentence } from '../explanation.ts';
import { objectOf } from './names.ts';

/** Why a kubelet terminates a pod that was not deleted, by the traced reason. */
const terminationReasons: Readonly<Record<string, string>> = {
  DeadlineExceeded: 'exceeded its activeDeadlineSeconds',
  Evicted: 'is evicted',
  orphan: 'no longer exists in the API server',
};

const stopReasons: Readonly<Record<StopReason, string>> = {
  LivenessProbe: 'failed its liveness probe',
  StartupProbe: 'failed its startup probe',
  SpecChanged: 'has a changed spec',
  RestartAllContainers: 'restarts with all others because of a restart rule',
  Resize: 'needs a restart to be resized',
  Unknown: 'is in an unknown state',
};

/** Why a pod that was not deleted must terminate, if it must. */
export function terminationReason({ causes = [] }: UnplacedEvent): string | undefined {
  for (const cause of causes) {
    if ('reason' in cause && terminationReasons[cause.reason]) return terminationReasons[cause.reason];
  }
  return undefined;
}

/** Whether a kubelet syncs a pod that has a deletionTimestamp. */
export const isForDeletedPod = ({ gate, saw }: UnplacedEvent): boolean => gate === 'sync pod' && Boolean(saw?.deleted);

/** The containers that a pod sync found to have exited. */
export function exitedContainers({ gate, saw }: UnplacedEvent): string[] {
  if (gate !== 'sync pod') return [];
  const states = saw?.found ?? {};
  return Object.keys(states).filter((name) => states[name] === 'exited');
}

const mountErrorPrefix = /^MountVolume\.\w+ failed for volume "(?<volume>[^"]+)" : /;
const missingObject = /(?<resource>configmap|secret) "(?<name>[^"]+)" not found/i;

/** The innermost cause of a start failure. */
export function startError(error: string): string {
  const { resource, name } = missingObject.exec(error)?.groups ?? {};
  if (resource) {
    const kind = resource.toLowerCase() === 'secret' ? 'Secret' : 'ConfigMap';
    return `there is no ${kind} ${name}`;
  }

  const executableName = missingExecutable(error);
  if (executableName) return `the executable ${executableName} was not found`;
  if (error.includes('runAsUser breaks non-root policy')) return 'runAsNonRoot forbids root, and its runAsUser is 0';
  if (error.includes('runAsNonRoot')) {
    const problem = error.includes('non-numeric') ? 'has a non-numeric user, which cannot be verified' : 'runs as root';
    return `runAsNonRoot forbids root, and its image ${problem}`;
  }
  if (error.startsWith('PostStartHookError')) return 'its postStart hook fails';
  return innermost(error).replace(mountErrorPrefix, 'for its volume $<volume>, ').replace(/\.$/, '');
}

export function narrateKubelet(event: UnplacedEvent): string {
  const { component, subject } = event;
  const sync = event.gate === 'sync pod' ? event : undefined;
  const pod = objectOf(subject);
  if (isIdle(event)) return `${component} synced ${pod}: no change was needed.`;

  const { error, message } = sync?.detail ?? {};
  if (error) return `${component} could not sync ${pod} and will retry: ${startError(error)}.`;
  const { deleted, running } = sync?.saw ?? {};
  if (deleted) return `${pod} was deleted, so ${component} stops it.`;
  const because = terminationReason(event);
  // The message of an eviction states the usage and the threshold.
  const more = because === terminationReasons['Evicted'] && message ? ` ${sentence(message)}` : '';
  if (because) return `${pod} ${because}, so ${component} stops it.${more}`;
  if (running) {
    return running.length === 0
      ? `No container of ${pod} will be restarted, so ${component} tears down its network and volumes.`
      : `${pod} has finished, so ${component} stops its remaining containers: ${formatList(running)}.`;
  }

  return narrateContainerChanges(event);
}

/** Describes which containers a kubelet starts or stops in a pod that should keep running. */
function narrateContainerChanges(event: UnplacedEvent): string {
  const { component } = event;
  const pod = objectOf(event.subject);
  const starts = intentsOf(event, 'start').map(({ container }) => container);
  const stop = intentOf(event, 'stop');
  if (stop) {
    const restart = starts.includes(stop.container) ? ' and restarts it' : '';
    return `Container ${stop.container} in ${pod} ${stopReasons[stop.reason]}, so ${component} stops it${restart}.`;
  }
  if (starts.length === 0) return `${component} will ${describeIntents(event)} for ${pod}.`;
  if (intentOf(event, 'stopOldSandbox')) {
    return `${pod} has no ready sandbox, so ${component} recreates it and starts ${formatList(starts)}.`;
  }

  const ended = starts.filter((each) => exitedContainers(event).includes(each));
  if (ended.length === 0) return `${pod} is assigned to ${component}, whose kubelet will start ${formatList(starts)}.`;
  return ended.length === 1
    ? `Container ${ended[0]} in ${pod} has terminated, so ${component} will restart it.`
    : `Containers ${formatList(ended)} in ${pod} have terminated, so ${component} will restart them.`;
}
