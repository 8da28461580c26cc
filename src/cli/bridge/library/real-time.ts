// The library's cluster in real time: that of `drydock serve`.

import { sleep } from '../../../base/env/clock.ts';
import { realClock } from '../../../base/env/scaled-clock.ts';
import { startHeadless } from '../headless/headless.ts';
import type { ServeOptions } from '../headless/options.ts';
import type { TimeMode } from './time-mode.ts';

const pollMs = 5;
/** The timers of an outside client are unknown. It gets this long to react to what happened last. */
const quietMs = 100;

export async function startInRealTime(options: ServeOptions, stopped: AbortSignal): Promise<TimeMode> {
  // Vitest, Jest and Sinon mark their fake timers so.
  if ('clock' in setTimeout)
    throw new Error("a cluster in real time needs real timers: stop faking them, or pass time: 'virtual'");
  const cluster = await startHeadless(options);
  const { host, trace } = cluster;
  let lastWrite = realClock.now();
  trace.subscribe((events) => {
    if (events.some(({ gate }) => gate === 'committed' || gate === 'process')) lastWrite = realClock.now();
  });
  return {
    cluster,
    clock: host.timers,
    kubectlClock: {
      now: () => cluster.clock.now(),
      after: (milliseconds, callback) => realClock.after(milliseconds, callback),
      timerNow: () => realClock.now(),
    },
    served: cluster,
    during: (work) => work(stopped),
    fastForward: (milliseconds) => cluster.clock.fastForward(milliseconds),
    async settle(horizon, timeout) {
      const deadline = realClock.now() + timeout;
      // A busy event loop lets time pass without letting anything happen, so quiet is counted in polls.
      for (let quietPolls = 0, seen = lastWrite; quietPolls < quietMs / pollMs; seen = lastWrite) {
        if (realClock.now() > deadline) return false;
        await sleep(realClock, pollMs, stopped);
        const hasWork = !cluster.clock.paused && (await host.pendingWork()).some((dueIn) => dueIn <= horizon);
        quietPolls = hasWork || lastWrite !== seen ? 0 : quietPolls + 1;
      }
      return true;
    },
  };
}
