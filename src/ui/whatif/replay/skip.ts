// Skips the wait for the next thing that happens in a replay.
//
// Invariant: it ends when a component acts, the cell's state changes, the replay finishes, or `maxSkipMs` have passed.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import type { TraceEvent } from '../../../base/trace/event.ts';
import { stopsAt } from '../../../base/trace/stops.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { LiveState } from './live-outcome.ts';
import { processesStarted } from './prepare.ts';

type Target = Pick<Cluster, 'clock' | 'conductor' | 'onProcesses' | 'trace'>;

export interface SkipOptions {
  /** They must also run while the cluster is paused. */
  timers: Clock;
  signal: AbortSignal;
  /** Undefined if the cell cannot be measured. */
  live(): LiveState | undefined;
  /** The page's own, which shows its progress. */
  fastForward(milliseconds: number): Promise<void>;
  /** A breakpoint will pause the cluster before the next action, so processes that start or stop do not end the skip. */
  awaitsPause: boolean;
}

/** A little longer than the longest usual wait: the five minutes before a lost node's pods are evicted. */
export const maxSkipMs = 6 * 60_000;
/** A shorter wait passes at normal speed, so that the controllers and the samples keep up with the clock. */
const minForwardMs = 2000;
const pollMs = 25;

const stateOf = (live: LiveState | undefined) => `${live?.working} ${live?.hasDeadTraffic} ${live?.servingChanges}`;

export async function skipWait(cluster: Target, options: SkipOptions): Promise<void> {
  const { clock, conductor, trace } = cluster;
  const { timers, signal, live, fastForward, awaitsPause } = options;
  const limit = clock.now() + maxSkipMs;
  const initialState = stateOf(live());
  // A cycle goes on after its replay has finished.
  const wasFinished = live()?.isFinished;
  let hasStopped = false;
  let isForwarding = false;

  function endForward() {
    // A new fast-forward ends the current one.
    if (isForwarding) void clock.fastForward(0);
  }

  function stop() {
    hasStopped = true;
    endForward();
  }

  function follow(event: TraceEvent) {
    const isProcessChange = event.gate === 'process';
    if (!awaitsPause && (isProcessChange || stopsAt({}, event))) stop();
    else if (isProcessChange) endForward();
  }

  const hasChanged = () => (live()?.isFinished && !wasFinished) || stateOf(live()) !== initialState;
  const isOver = () => hasStopped || signal.aborted || clock.now() >= limit || hasChanged();
  const disposers = [
    conductor.subscribe(({ paused }) => paused && stop()),
    trace.subscribe((events) => events.forEach(follow)),
  ];
  try {
    let target = limit;
    while (!isOver()) {
      const next = wasFinished ? limit : Math.min(limit, live()?.nextTime ?? limit);
      if (next < target) endForward();
      const waitMs = next - clock.now();
      if (!isForwarding && waitMs > minForwardMs) {
        // Processes take real time to start, which a fast-forward would multiply.
        await processesStarted(cluster);
        if (isOver()) break;
        target = next;
        isForwarding = true;
        void fastForward(next - clock.now()).finally(() => {
          isForwarding = false;
        });
      }
      await sleep(timers, pollMs);
    }
  } finally {
    endForward();
    for (const dispose of disposers) dispose();
  }
}
