// Decides whether a connection without an observed failure deserves more time.

import type { NodeObservations } from '../../nodes/v86/capture/protocol.ts';
import type { PacketPath } from './model.ts';

export interface Reading {
  path: PacketPath;
  nodes: Record<string, Pick<NodeObservations, 'load'>>;
}

/** Part of `ClusterClock`. */
export interface SlowedClock {
  now(): number;
  slowdown: number;
  slowedAt?: number | undefined;
}

/** In real seconds. */
const maxWaitSeconds = 60;
/** In guest seconds. Extensions double up to this, because reading the captures takes CPU time from the server. */
const maxExtensionSeconds = 8;
/** Above an idle node's load, and below that of a server with a CPU limit of 250m. */
const busyLoad = 0.2;

const positionOf = ({ hops }: PacketPath) => `${hops.length} ${hops.at(-1)?.description}`;

/** Why a silent peer may still respond. */
function reasonToWait({ path, nodes }: Reading, wasSlowed: boolean): string | undefined {
  const { failure, node = '' } = path.hops.at(-1) ?? {};
  if (failure !== 'timed-out' || !path.client?.timedOut) return undefined;
  if (wasSlowed) return 'this computer is busy';
  if ((nodes[node]?.load ?? 0) > busyLoad) return `${node} is still computing, which emulation makes slow`;
  return undefined;
}

/** `observe` makes the connection, or gives it `extension` more seconds, and then reads the captures. */
export async function awaitOutcome(
  observe: (extension?: number) => Promise<Reading>,
  clock: SlowedClock,
): Promise<PacketPath> {
  let { path } = await observe();
  /** Why the outcome may still change, according to the latest extension. */
  let doubt: string | undefined;
  let extension = 1;
  let waited = 0;
  while (true) {
    const last = path.hops.at(-1);
    const isUnconfirmed = last?.inferred || last?.failure === 'timed-out';
    if (!last || !isUnconfirmed) return path;
    if (waited > 0 && !doubt) return path;
    if (waited >= maxWaitSeconds) {
      const { inferred: _, ...hop } = last;
      const summary = `Could not tell whether the connection works: no drop was observed, and ${doubt}. Try again.`;
      return { ...path, summary, hops: path.hops.with(-1, { ...hop, failure: 'unknown' }) };
    }

    const began = clock.now();
    waited += extension * clock.slowdown;
    const reading = await observe(extension);
    const wasSlowed = (clock.slowedAt ?? Number.NEGATIVE_INFINITY) >= began;
    const hasMoved = positionOf(reading.path) !== positionOf(path);
    doubt = reasonToWait(reading, wasSlowed) ?? (hasMoved ? 'its packets are still moving' : undefined);
    path = reading.path;
    extension = Math.min(2 * extension, maxExtensionSeconds);
  }
}
