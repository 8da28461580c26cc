// Failures in the logs of containers that run or have succeeded. The diagnosis of a failed one quotes its log itself.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { Container, ContainerStatus, Pod } from '../../kubernetes/api/generated/types.ts';
import { argsOf, type ClusterReader } from '../cluster-reader.ts';
import { currentError } from '../diagnose/containers/running.ts';
import { raisedAt } from '../diagnose/containers/traceback.ts';
import { containersOf } from '../diagnose/pods/container-list.ts';
import { readLog } from '../diagnose/pods/log-lines.ts';
import { podContainer } from '../diagnose/pods/pod-container.ts';
import { code, joinSentences } from '../explanation.ts';
import type { LogLine } from '../observation.ts';
import { type EvidenceSource, evidenceWindowMs, type RecordedFailure } from './evidence.ts';
import { podSample } from './subject.ts';

const maxFilterLength = 60;

async function errorOf(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  status: ContainerStatus,
  log: readonly LogLine[],
): Promise<RecordedFailure[]> {
  const startedAt = Date.parse(status.state?.running?.startedAt ?? '');
  const error = await currentError(podContainer(reader, pod, spec), startedAt, log);
  if (!error) return [];
  const { text, time } = error.line;
  const [cause] = error.findings;

  const { name, namespace = 'default' } = pod.metadata;
  const where = pod.spec.containers.length > 1 ? `The container ${code(spec.name)} of ${name}` : `The pod ${name}`;
  const lines = log.map((line) => line.text);
  const place = cause?.basis === 'observed' ? undefined : raisedAt(lines, text);
  const isOld = (at: number) => elapsedSince(at, reader.instant) >= evidenceWindowMs;
  // A cause that still holds is reported however old the line is. A failure without a time is never dropped as old.
  const includesTime = time && !(cause?.basis === 'observed' && isOld(time));
  return [
    {
      source: 'log',
      text: joinSentences(`${where} logged ${code(text)}.`, place),
      log: { namespace, pod: name, container: spec.name, filter: text.slice(0, maxFilterLength) },
      ...(includesTime && { time }),
      ...(cause && { cause }),
    },
  ];
}

export const logEvidence: EvidenceSource = async (reader, subject) => {
  const read = new Set<string>();
  const failures = await Promise.all(
    podSample(subject).flatMap((pod) =>
      containersOf(pod).map(async ({ spec, status }) => {
        const isRunningOrSucceeded = status.state?.running || status.state?.terminated?.exitCode === 0;
        if (!isRunningOrSucceeded) return [];
        const lines = await readLog(reader, pod, spec.name);
        if (!lines) return [];
        read.add(argsOf(pod));
        return errorOf(reader, pod, spec, status, lines);
      }),
    ),
  );
  const { length } = subject.pods;
  const scope = read.size < length ? ` of ${read.size} of its ${pluralize(length, 'pod')}` : '';
  return { failures: failures.flat(), checked: read.size > 0 ? [`the last log lines${scope}`] : [] };
};
