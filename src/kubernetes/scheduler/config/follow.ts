// Watches the KubeSchedulerConfiguration under `config.yaml` in the ConfigMap kube-system/kube-scheduler, which
// upstream's RBAC roles let the scheduler read. Without it, the defaults apply.

import { type Clock, sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import type { ConfigMap } from '../../api/generated/types.ts';
import { configMaps, isForbidden, isNotFound, type RestClient } from '../../client/index.ts';

const namespace = 'kube-system';
const name = 'kube-scheduler';
/** The watch restarts with a GET this often, which picks up any missed change. */
const watchSeconds = 300;
/** A watch that the server has not ended this long after its timeout is aborted. */
const graceSeconds = 30;
const retryMs = 1000;
/** After a watch has timed out. */
const resumeMs = 100;

export const configurationText = (map: ConfigMap | undefined): string | undefined => map?.data?.['config.yaml'];

/** Calls `onChange` with the initial ConfigMap (undefined if absent) and on each change, until aborted. */
export async function followConfiguration(
  client: RestClient,
  clock: Clock,
  onChange: (map: ConfigMap | undefined) => void,
  signal: AbortSignal,
): Promise<void> {
  let known: { text: string | undefined } | undefined;
  const notify = (map: ConfigMap | undefined) => {
    const text = configurationText(map);
    if (known && known.text === text) return;
    known = { text };
    onChange(map);
  };
  while (!signal.aborted) {
    const limit = timeoutSignal(heartbeatClock(clock), (watchSeconds + graceSeconds) * 1000);
    const until = AbortSignal.any([signal, limit.signal]);
    let waitMs = resumeMs;
    try {
      notify(await client.get(configMaps, { namespace, name }, { signal: until }).catch(nothingIfAbsent));
      const options = { fieldSelector: `metadata.name=${name}`, timeoutSeconds: watchSeconds, signal: until };
      for await (const { type, object } of client.watch(configMaps, namespace, {
        ...options,
        allowWatchBookmarks: true,
      }))
        if (type !== 'BOOKMARK') notify(type === 'DELETED' ? undefined : object);
    } catch {
      // The API server is unavailable; retry.
      waitMs = retryMs;
    }
    limit.cancel();
    await sleep(clock, waitMs, signal).catch(() => {});
  }
}

function nothingIfAbsent(error: unknown): undefined {
  if (!isNotFound(error) && !isForbidden(error)) throw error;
}
