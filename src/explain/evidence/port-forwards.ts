// Evidence from the kubelet: port forwarding and proxied connections to a port on which nothing listens.

import { lookupsPort } from '../../kubernetes/api/endpoints/failures.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import { portFault } from '../diagnose/network/listeners.ts';
import { isMeshPort } from '../diagnose/network/mesh.ts';
import type { EvidenceSource, RecordedFailure } from './evidence.ts';
import { podSample } from './subject.ts';

async function failedForward(reader: ClusterReader, pod: Pod): Promise<RecordedFailure[]> {
  const { dials = [] } = (await reader.inspect(pod)) ?? {};
  // Diagnoses read the records of proxies and CoreDNS through port forwarding too.
  const last = dials.findLast(({ port }) => port !== lookupsPort && !isMeshPort(pod, port));
  if (!last?.failed) return [];
  const { port, time } = last;
  const cause = await portFault(reader, pod, port);
  if (!cause) return [];
  const text = `A port-forward or proxied connection to port ${port} of the pod ${pod.metadata.name} failed.`;
  return [{ source: 'connection', text, time, cause }];
}

export const portForwardEvidence: EvidenceSource = async (reader, subject) => ({
  failures: (await Promise.all(podSample(subject).map((pod) => failedForward(reader, pod)))).flat(),
  checked: [],
});
