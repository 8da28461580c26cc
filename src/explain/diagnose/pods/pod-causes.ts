// The causes for which a pod fails, does not start or does not go away, and valid but mistaken fields.

import { hostAccessFlag } from '../../../nodes/docker/settings.ts';
import { type CauseFields, defineCauses } from '../../causes/cause.ts';
import { code, formatList, joinSentences, namespaceFlag, type ObjectKey, sentence } from '../../explanation.ts';
import { type SimilarObjects, withSimilar } from '../../similar-objects.ts';
import { type InContainer, whoIs } from './pod-fields.ts';
import { describeCheck, type FailedCheck } from './probe-causes.ts';

type Reported = { message: string };

const startsAutomatically = 'The container then starts automatically.';

/** The message of a Docker node names the setting, and the flag that allows it. */
function adviceFor(message: string): string | undefined {
  if (message.includes(hostAccessFlag))
    return "Change the pod's spec, or use that flag if you trust the manifest and its images with your computer.";
  if (!/runAsNonRoot|non-root policy/.test(message)) return undefined;
  return 'Set securityContext.runAsUser to a non-zero UID, or use an image that has one.';
}

/** `line` is the last one in its log. */
type Ended = InContainer & {
  exitCode: number;
  reason: string | undefined;
  check: FailedCheck | undefined;
  line: string | undefined;
};

function describeEnd({ exitCode, reason, check, line }: Ended): string {
  if (check) return `was killed and restarted, because ${describeCheck(check)}`;
  if (reason === 'OOMKilled') return `ran out of memory (OOMKilled, exit code ${exitCode}).`;
  return `exited with code ${exitCode}${line ? `; its last line was ${code(line)}` : ''}.`;
}

export const podCauses = defineCauses({
  podEvicted: ({ message }: Reported) => ({
    text: `The kubelet evicted it: ${sentence(message)}`,
    advice: /exceed\w* .*limit/.test(message)
      ? 'Raise that limit, or write less.'
      : 'Set requests that match what the pod uses.',
  }),
  podDeadlineExceeded: () => 'It exceeded its activeDeadlineSeconds and was terminated.',
  podRejectedByKubelet: ({ node, message }: Reported & { node: string }) => `${node} rejected it: ${sentence(message)}`,
  podFailureReported: ({ message }: Reported) => sentence(message),
  podDeletionUnconfirmed: ({ object, node }: { object: ObjectKey; node: string }) => ({
    text: `It was deleted, but its node ${node} is not Ready, so no kubelet has confirmed that its containers stopped.`,
    advice: {
      text: 'Start the node, or force-delete the pod if the node is permanently gone.',
      command: `kubectl delete pod ${object.name}${namespaceFlag(object.namespace)} --grace-period=0 --force`,
    },
  }),
  readinessGateUnmet: ({ condition }: { condition: string }) =>
    `Its containers are ready, but the readiness gate ${code(condition)} is not: a controller must set that condition.`,
  /** `child` is the program that a shell has started. */
  stopSignalIgnored(cause: { name: string; main: string; child: string | undefined; graceSeconds: number }) {
    const { name, main, child, graceSeconds } = cause;
    const killed = `so it runs until it is killed after the grace period of ${graceSeconds} s`;
    if (!child) {
      return {
        text: `${code(main)} is PID 1 of the container ${code(name)} and has no handler for SIGTERM, ${killed}.`,
        advice: 'Handle SIGTERM in the program, or run it under an init process such as tini.',
      };
    }
    return {
      text: `PID 1 of the container ${code(name)} is the shell ${code(main)}, which does not pass SIGTERM on to ${code(child)}, ${killed}.`,
      advice: 'Start the program with `exec` in the script, or use the exec form of CMD.',
    };
  },

  podSetupFailed: ({ node, message }: Reported & { node: string }) => ({
    text: `It cannot start on ${node}: ${sentence(message)}`,
    advice: adviceFor(message),
  }),
  containerRefused: (cause: InContainer & Reported) => ({
    text: `${whoIs(cause)} cannot start: ${sentence(cause.message)}`,
    advice: adviceFor(cause.message),
  }),
  configSourceMissing(cause: InContainer & Pick<CauseFields, 'edit'> & { source: ObjectKey; similar: SimilarObjects }) {
    const { kind, namespace, name } = cause.source;
    return {
      text: withSimilar(
        `${whoIs(cause)} cannot start: there is no ${kind} ${code(name)} in the namespace ${namespace}.`,
        cause.similar,
      ),
      advice: {
        text: `Correct the name, or create the ${kind}.`,
        ...(!cause.edit && { command: `kubectl get ${kind.toLowerCase()}s${namespaceFlag(namespace)}` }),
      },
      recovery: startsAutomatically,
    };
  },
  configKeyMissing(cause: InContainer & { source: ObjectKey; key: string; keys: string[]; meant: string | undefined }) {
    const { source, key, keys, meant } = cause;
    const existing = keys.length > 0 ? ` (it has ${formatList(keys.map(code))})` : '';
    const lack = `the ${source.kind} ${code(source.name)} has no key ${code(key)}${existing}`;
    return {
      text: joinSentences(`${whoIs(cause)} cannot start: ${lack}.`, meant && `Did you mean ${code(meant)}?`),
      advice: `Refer to an existing key, or add the key to the ${source.kind}.`,
      recovery: startsAutomatically,
    };
  },
  keyNotPassedToContainer: ({ object: { kind, name }, isMounted }: { object: ObjectKey; isMounted: boolean }) => ({
    text: `The ${kind} ${code(name)} has that key, but ${isMounted ? 'a volume provides files, not variables' : 'the container does not refer to it'}.`,
    advice: `Add the ${kind} to envFrom, or the key to env.`,
  }),
  initContainerNeverExits: ({ logs }: { logs: string }) => ({
    text: 'Its command may never end.',
    advice: { text: 'If it is meant to keep running, make it a sidecar with restartPolicy: Always.', command: logs },
  }),
  containerNotRestarted: () => ({
    text: 'With restartPolicy Never, it is not started again.',
    advice: { text: 'Create the pod again, unless a Job has replaced it.', outsidePod: true },
  }),
  containerRestarted: (cause: Ended) =>
    `${whoIs(cause)} ${cause.check || cause.reason === 'OOMKilled' ? '' : 'last '}${describeEnd(cause)}`,
  containerEndedInRequest: (cause: Ended & { object: ObjectKey }) =>
    `A container of the pod ${cause.object.name} ended during the request. ${whoIs(cause)} ${describeEnd(cause)}`,

  hollowNodeWaits: ({ message }: Reported) => ({
    text: sentence(message),
    advice: 'To run the program, schedule the pod on a Linux node.',
  }),
  volumeUnmounted: ({ volume }: { volume: string }) => ({
    text: `No container mounts the volume ${code(volume)}, so nothing is read from it or stored in it.`,
    advice: 'Add it to volumeMounts.',
  }),
  mountAtRoot: ({ source }: { source: string }) => ({
    text: `The mountPath of ${source} is /, but a volume cannot be merged into the root directory.`,
    advice: 'Mount it at a subdirectory, or mount single files with subPath.',
  }),
  subPathNotInVolume: ({ source, subPath, files }: { source: string; subPath: string; files: readonly string[] }) => ({
    text: `The subPath ${code(subPath)} is not in ${source}, which has ${formatList(files.map(code)) || 'no files'}, so an empty directory is mounted.`,
    advice: 'Set subPath to the name of a key, or add that key.',
  }),
  mountLacksSubPath: ({ mountPath, file }: { mountPath: string; file: string }) => ({
    text: `${mountPath} is a directory that contains ${code(file)}, because the mount has no subPath.`,
    advice: `To mount the file itself, add subPath: ${file}.`,
  }),
});
