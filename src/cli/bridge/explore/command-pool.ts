// The explorers of a command: an unmodified controller in any language, which runs in real time.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { realNow } from '../../../base/env/scaled-clock.ts';
import type { WorkerPool } from '../../../base/lib/async/worker-pool.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Explorer } from '../../../experiments/explore/explorer.ts';
import { kindOf, type Schedule } from '../../../experiments/explore/faults.ts';
import type { Outcome } from '../../../experiments/explore/report.ts';
import { createExplorer } from '../../../experiments/explore/simulation/create-explorer.ts';
import type { Subject } from '../../../experiments/explore/simulation/subject.ts';
import { withLog } from '../../../experiments/explore/text/log-text.ts';
import { beforeExit } from '../docker/before-exit.ts';
import { CommandRun, type Session, StartError } from './command-run.ts';
import { createTls, openListener, type Tls } from './listener.ts';
import { Timing } from './timing.ts';

export interface CommandOptions {
  /** How many runs take place at once. They mostly wait, so they share this thread. */
  size: number;
  /** The longest pause in the program's work when nothing fails. */
  quietMs: number;
  /** Called once if a second replica cannot start. Its schedules then count as missed. */
  onSingleReplica?(): void;
}

const missed: Outcome = { faults: [], violation: undefined, points: [] };

/** Search it with `isRealTime`. Closing it kills every process, and so does the end of this one. */
export function openCommandPool(command: readonly string[], options: CommandOptions): WorkerPool<Explorer> {
  const stopping = new AbortController();
  let isSingle = false;
  const session: Session = {
    command,
    timing: new Timing(options.quietMs),
    folder: mkdtempSync(join(tmpdir(), 'drydock-explore-')),
    stopped: stopping.signal,
    onSecondReplicaFailed() {
      if (!isSingle) options.onSingleReplica?.();
      isSingle = true;
    },
  };
  let tls: Promise<Tls> | undefined;
  let lastRun: CommandRun | undefined;
  const subject: Subject = {
    startTime: realNow,
    async open(host) {
      tls ??= createTls();
      lastRun = new CommandRun(host, session, await openListener(await tls));
      return lastRun;
    },
  };

  const inner = createExplorer(() => subject);
  const cannotOccur = (schedule: Schedule) => isSingle && schedule.some((id) => kindOf(id) === 'replica');
  const explorer: Explorer = {
    ...inner,
    load: (scenario) =>
      inner.load(scenario).catch((error) => {
        throw new Error(withLog(messageOf(error), lastRun?.log() ?? []));
      }),
    async run(schedule) {
      if (cannotOccur(schedule)) return missed;
      const outcome = await inner.run(schedule).catch((error) => {
        if (!(error instanceof StartError)) throw error;
        const hint =
          options.size > 1 ? '. It started before, so it may need a port or a file to itself: use --threads=1' : '';
        throw new Error(withLog(error.message + hint, error.log));
      });
      return cannotOccur(schedule) && !outcome.violation ? missed : outcome;
    },
  };

  function close(): void {
    stopping.abort(new DOMException('The exploration was cancelled.', 'AbortError'));
    rmSync(session.folder, { recursive: true, force: true });
    unregister();
  }
  const unregister = beforeExit(async () => close());
  // Its runs share nothing but what those without faults have shown, so one explorer serves for all.
  return { simulators: Array.from({ length: options.size }, () => explorer), close };
}
