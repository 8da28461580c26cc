// Diagnoses a Revision's pod whose queue-proxy is not ready. The kubelet's probe of that sidecar only relays the
// sidecar's own probe of the application, so the general diagnosis would blame the wrong container.

import { labelKeys } from '../../../addons/knative-serving/api/names.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isStartingSlowly } from '../../../kubernetes/api/slow-start.ts';
import { stuckOn } from '../../causes/ranking.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { startupMs } from '../../diagnose/network/listeners.ts';
import { logTail } from '../../diagnose/pods/log-lines.ts';
import { ageAfterSlowStart } from '../../diagnose/pods/slowness.ts';
import type { Explanation } from '../../explanation.ts';
import { field, listening, locatedAt, logged } from '../../observation.ts';
import { knativeCauses } from './knative-causes.ts';
import { ownerOf } from './objects.ts';

const sidecarName = 'queue-proxy';

export async function explainQueueProxy(reader: ClusterReader, pod: Pod): Promise<Explanation | undefined> {
  const { metadata, spec, status } = pod;
  const sidecar = spec.containers.find(({ name }) => name === sidecarName);
  const unready = status?.containerStatuses?.filter(({ ready }) => !ready) ?? [];
  if (unready.length !== 1 || unready[0]?.name !== sidecarName) return undefined;
  const running = unready[0].state?.running;
  if (!sidecar || !running || !metadata.labels?.[labelKeys.revision] || isStartingSlowly(pod)) return undefined;

  const port = Number(sidecar.env?.find(({ name }) => name === 'USER_PORT')?.value);
  const { listeners } = (await reader.inspect(pod)) ?? {};
  const tcpListeners = listeners?.filter(({ protocol }) => protocol === 'TCP') ?? [];
  const tcpPorts = new Set(tcpListeners.map((each) => each.port));
  const appPorts = [...tcpPorts].filter((each) => !sidecar.ports?.some(({ containerPort }) => containerPort === each));

  const state = ageAfterSlowStart(pod, running.startedAt, reader.instant) < startupMs ? 'waiting' : 'stuck';
  const isAbsent = appPorts.length > 0 ? !appPorts.includes(port) : listeners && state === 'stuck';
  if (isAbsent) {
    const userPort = field(pod, `spec.containers[${sidecarName}].env[USER_PORT]`, String(port));
    const at = locatedAt(userPort, listening(pod, listeners ?? []));
    return {
      ...stuckOn(knativeCauses.knativeWrongPort({ ...at, owner: ownerOf(pod), port, listening: appPorts })),
      state,
    };
  }
  const sentence = `Its queue-proxy is waiting for the application on port ${port}.`;
  if (state === 'waiting') return { state, sentence };
  const lastLine = (await logTail(reader, pod, sidecarName))?.slice(-1) ?? [];
  return {
    state,
    sentence,
    ruledOut: listeners ? [`The application listens on port ${port}.`] : [],
    observations: lastLine[0] ? [logged(pod, sidecarName, lastLine)] : [],
  };
}
