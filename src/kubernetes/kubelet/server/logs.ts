// GET /containerLogs/<namespace>/<pod>/<container>. Upstream: getContainerLogs in server.go, GetKubeletContainerLogs
// and validateContainerLogStatus.
// Invariants: a followed log ends when the container exits or the client disconnects; limitBytes is exact.

import type { ContainerState } from '../../api/generated/types.ts';
import { logFormatter } from '../../cri/log-format.ts';
import type { ContainerStatus } from '../../cri/runtime.ts';
import { findSpecContainer } from '../pods/pod.ts';
import { findPod, HttpError, type ServerParts } from './parts.ts';

export function containerLogs(
  parts: ServerParts,
  path: string[],
  query: URLSearchParams,
  signal: AbortSignal,
): Response {
  const [namespace = '', podName = '', containerName = ''] = path;
  const { pod, runtimePod } = findPod(parts, namespace, podName);
  if (!findSpecContainer(pod, containerName))
    throw new HttpError(404, `container "${containerName}" not found in pod "${podName}"`);
  const attempts = (runtimePod?.containers ?? []).filter((status) => status.metadata.name === containerName);
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const reported = [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses];
  const status = chooseAttempt(attempts, query.get('previous') === 'true', containerName, podName, () =>
    whyNoLogs(reported.find((entry) => entry.name === containerName)?.state),
  );

  const number = (name: string) => {
    const text = query.get(name);
    if (text === null || text === '') return undefined;
    const value = Number(text);
    if (!Number.isInteger(value) || value < 0) throw new HttpError(400, `invalid value for ${name}: ${text}`);
    return value;
  };
  const tailLines = number('tailLines');
  const sinceSeconds = number('sinceSeconds');
  const limitBytes = number('limitBytes');
  const since = query.get('sinceTime');
  let sinceTime: number | undefined;
  if (since) sinceTime = Date.parse(since);
  else if (sinceSeconds !== undefined) sinceTime = parts.clock.now() - sinceSeconds * 1000;
  const format = logFormatter(query.get('timestamps') === 'true');
  const wantedStream = query.get('stream');
  const ending = new AbortController();
  signal.addEventListener('abort', () => ending.abort(), { once: true });
  const lines = parts.runtime
    .logs(status.id, {
      follow: query.get('follow') === 'true',
      ...(tailLines === undefined ? {} : { tailLines }),
      ...(sinceTime === undefined || Number.isNaN(sinceTime) ? {} : { sinceTime }),
      signal: ending.signal,
    })
    [Symbol.asyncIterator]();
  let bytesLeft = limitBytes ?? Number.POSITIVE_INFINITY;
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      for (;;) {
        const { done, value } = bytesLeft > 0 ? await lines.next() : { done: true as const, value: undefined };
        if (done) {
          ending.abort();
          controller.close();
          return;
        }
        const chunk = format(value);
        if (wantedStream && wantedStream !== 'All' && wantedStream.toLowerCase() !== value.stream) continue;
        controller.enqueue(chunk.slice(0, bytesLeft));
        bytesLeft -= chunk.length;
        return;
      }
    },
    cancel() {
      ending.abort();
    },
  });
  return new Response(body, { headers: { 'Content-Type': 'text/plain; charset=utf-8' } });
}

function chooseAttempt(
  attempts: ContainerStatus[],
  previous: boolean,
  containerName: string,
  podName: string,
  waiting: () => string,
): ContainerStatus {
  const started = attempts.filter((status) => status.state === 'running' || status.state === 'exited');
  if (previous) {
    // If the only instance has exited, it counts as the previous one.
    const found = attempts[0]?.state === 'running' ? started[1] : (started[1] ?? started[0]);
    if (!found)
      throw new HttpError(400, `previous terminated container "${containerName}" in pod "${podName}" not found`);
    return found;
  }
  const found = started[0];
  if (!found) throw new HttpError(400, `container "${containerName}" in pod "${podName}" ${waiting()}`);
  return found;
}

function whyNoLogs(state: ContainerState | undefined): string {
  if (state?.terminated) return 'is terminated, and its node no longer has its logs';
  const reason = state?.waiting?.reason;
  if (reason === 'ErrImagePull' || reason === 'ImagePullBackOff')
    return 'is waiting to start: trying and failing to pull image';
  if (reason === 'InvalidImageName') return "is waiting to start: image can't be pulled";
  return `is waiting to start: ${reason ?? 'ContainerCreating'}`;
}
