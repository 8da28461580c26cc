// Collects the garbage that the page produces as it renders a cluster's trace.

import { collectGarbageAfterWork } from '../../base/env/gc.ts';
import type { TraceLog } from '../../base/trace/log.ts';

/** Rendering this many trace events produces enough garbage to be worth a collection. */
const eventsPerGc = 500;

export function collectTraceGarbage(trace: TraceLog): void {
  const noteWork = collectGarbageAfterWork(eventsPerGc);
  trace.subscribe((events) => noteWork(events.length));
}
