// Decides whether a failed GET request may be sent again.

import { formatDuration } from '../explanation.ts';
import { backendOf, type Context, interruption, podsBehind } from './backend.ts';

/** A request that took this long keeps a worker busy, and delays the user's own requests. */
const slowMs = 5000;

/** Undefined if repeating the request is harmless. `duration` is how long it took in ms, if the client knows. */
export async function reasonNotToRepeat(context: Context, duration = 0): Promise<string | undefined> {
  const { exchange, proxied } = context;
  const { failure, response } = exchange;
  if (proxied.some(({ interrupted }) => interrupted) || (await interruption(context))) {
    return 'a process of the server ended during it';
  }
  if (failure && failure.layer !== 'response') return undefined;
  const longest = Math.max(duration, ...proxied.map((each) => each.duration ?? 0));
  if (failure?.unanswered || response?.status === 504) return 'it timed out, and could keep the server busy';
  return longest >= slowMs ? `it took ${formatDuration(longest)}, and could keep the server busy` : undefined;
}

/** Whether the route or the pods behind a request have changed since it was sent. */
export async function hasChangedSince(context: Context): Promise<boolean> {
  const { reader, exchange, proxied } = context;
  const pods = await podsBehind(reader, await backendOf(context));
  return (
    proxied.some(({ outdated, interrupted }) => outdated && !interrupted) ||
    pods.some(({ metadata }) => Date.parse(metadata.creationTimestamp ?? '') > exchange.time)
  );
}
