// Probes that keep failing although the pod is ready, according to the kubelet's Events. The diagnosis of a pod that
// is not ready explains its probe itself.

import { dateBefore } from '../../base/lib/async/date-steps.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { ranked } from '../causes/ranking.ts';
import { type ClusterReader, eventsAbout, timeOfEvent } from '../cluster-reader.ts';
import { describeOutcome } from '../diagnose/pods/probe-causes.ts';
import type { ProbeKind } from '../diagnose/pods/probe-errors.ts';
import { isAbout, probeFailure } from '../diagnose/pods/probes.ts';
import { code } from '../explanation.ts';
import type { EvidenceSource, RecordedFailure } from './evidence.ts';
import { podSample, readySince } from './subject.ts';

const recentMs = 120_000;
const timestampPrecisionMs = 1000;
const minFailures = 3;

async function failingProbes(reader: ClusterReader, pod: Pod): Promise<RecordedFailure[]> {
  const since = Math.max(readySince(pod) + timestampPrecisionMs, dateBefore(recentMs, reader.instant));
  const events = (await eventsAbout(reader, pod)).filter(
    (each) => each.reason === 'Unhealthy' && timeOfEvent(each) > since && (each.count ?? 1) >= minFailures,
  );
  const found: RecordedFailure[] = [];
  for (const event of events) {
    const kind = /^\w+/.exec(event.message ?? '')?.[0].toLowerCase() as ProbeKind;
    const spec = pod.spec.containers.find(({ name }) => isAbout(event, name));
    const failure = spec && (await probeFailure(reader, pod, spec, kind));
    if (!spec || !failure) continue;
    const latest = failure.check.outcome ? `: ${describeOutcome(failure.check.outcome)}` : '.';
    const [cause] = ranked(failure.findings);
    found.push({
      source: 'probe',
      text: `The ${kind} probe of ${code(spec.name)} in ${pod.metadata.name} fails intermittently${latest}`,
      time: timeOfEvent(event),
      count: event.count ?? 1,
      ...(cause && { cause }),
    });
  }
  return found;
}

export const probeEvidence: EvidenceSource = async (reader, subject) => {
  const pods = podSample(subject).filter(({ spec }) =>
    spec.containers.some(({ readinessProbe, livenessProbe }) => readinessProbe ?? livenessProbe),
  );
  const failures = (await Promise.all(pods.map((pod) => failingProbes(reader, pod)))).flat();
  return { failures, checked: pods.length > 0 ? ['probe results'] : [] };
};
