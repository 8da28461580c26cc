// Explains a timeout by what the server did while it ran: computing, starting, or waiting for something else.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { peersOf, recentDialFault } from '../network/dial.ts';
import { delayCauses } from './delay-causes.ts';
import { idleDuring, type Period, slownessDuring } from './slowness.ts';

const dialToleranceMs = 2000;

/** Why `server` did not respond in `period`. Undefined if nothing is known about that period. */
export async function delayDuring(reader: ClusterReader, server: Pod, period: Period): Promise<Cause | undefined> {
  const idle = await idleDuring(reader, server, period);
  if (!idle) return slownessDuring(reader, [server], period, [server]);
  const blocked = await recentDialFault(reader, server, reader.now - period.from + dialToleranceMs);
  const awaited = blocked ?? (await slownessDuring(reader, [...(await peersOf(reader, server)), server], period));
  const waiting = {
    object: keyOf(server),
    evidence: [idle],
    ms: period.to - period.from,
    isExplained: Boolean(awaited),
  };
  if (!awaited) return delayCauses.podWasWaiting({ ...waiting, relevance: 'onPath' });
  const { basis, relevance, transient, resolved, obstacle } = awaited;
  return delayCauses.podWasWaiting({ ...waiting, basis, relevance, transient, resolved, obstacle, because: awaited });
}

const readTimeout = /read.?time|bytes received|timeout of \d|awaiting headers|reading response/i;

/** For a client's timeout. An idle server is the cause only if the client's `error` shows that it got the request. */
export async function clientDelay(
  reader: ClusterReader,
  servers: readonly Pod[],
  client: Pod | undefined,
  period: Period,
  error = '',
) {
  const owners = new Set(servers.map(({ metadata }) => metadata.ownerReferences?.[0]?.uid ?? metadata.uid));
  // With servers of several workloads, it is not known which one the client waited for.
  const awaited = owners.size === 1 ? servers : [];
  const slow = await slownessDuring(reader, client ? [...servers, client] : servers, period, awaited);
  if (slow) return slow;
  return awaited[0] && readTimeout.test(error) ? delayDuring(reader, awaited[0], period) : undefined;
}
