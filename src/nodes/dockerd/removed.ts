// Keeps the records and last log lines of removed containers, so that `why` can explain a failed `docker run --rm`, and
// compare a container with the one that it replaced.

import { type Clock, timeoutSignal } from '../../base/env/clock.ts';
import { abortable } from '../../base/lib/async/abortable.ts';
import type { Serial } from '../../base/lib/async/serial.ts';
import { setNewest } from '../../base/lib/set-newest.ts';
import type { ContainerRecord } from './api.ts';
import type { ContainerEvidence } from './inspection.ts';

const maxRemoved = 20;
/** The removal, and every later change to a container, waits for the reading. */
const readTimeoutMs = 5000;

type Saved = { [Name in keyof ContainerEvidence]: Awaited<ReturnType<ContainerEvidence[Name]>> };

const nothing: Saved = { logTail: undefined, inspection: undefined, imageFiles: undefined };

/** Reading takes time in the guest, so it is done only where nobody could have looked before the removal. */
async function save(record: ContainerRecord, live: ContainerEvidence, clock: Clock): Promise<Saved> {
  if (!record.options.autoRemove || record.wasStopped) return nothing;
  const hasFailed = record.status.exitCode !== 0;
  const { signal, cancel } = timeoutSignal(clock, readTimeoutMs);
  const inTime = <T>(reading: Promise<T>) => abortable(reading, signal).catch(() => undefined);
  const [logTail, inspection, imageFiles] = await Promise.all([
    inTime(live.logTail()),
    hasFailed ? inTime(live.inspection()) : undefined,
    hasFailed ? inTime(live.imageFiles()) : undefined,
  ]);
  cancel();
  return { logTail, inspection, imageFiles };
}

export class RemovedContainers {
  /** By ID, oldest first. */
  private readonly all = new Map<string, { record: ContainerRecord; saved: Promise<Saved> }>();
  private readonly changes: Serial;

  /** `changes` orders the reading of a container's files before their deletion. */
  constructor(changes: Serial) {
    this.changes = changes;
  }

  /** Newest first. */
  records(): ContainerRecord[] {
    return [...this.all.values()].map(({ record }) => record).reverse();
  }

  add(container: ContainerRecord, live: ContainerEvidence, clock: Clock): void {
    const isBuildStep = !container.imageId;
    if (isBuildStep) return;

    const now = clock.now();
    const record = { ...container, status: { ...container.status }, restarting: false, removedAt: now };
    if (record.status.state === 'running') {
      record.wasStopped = true;
      Object.assign(record.status, { state: 'exited', finishedAt: now });
    }
    const saved = this.changes.run(() => save(record, live, clock));
    setNewest(this.all, record.status.id, { record, saved }, maxRemoved);
  }

  evidenceOf(id: string): ContainerEvidence | undefined {
    const saved = this.all.get(id)?.saved;
    return (
      saved && {
        logTail: async () => (await saved).logTail,
        inspection: async () => (await saved).inspection,
        imageFiles: async () => (await saved).imageFiles,
      }
    );
  }
}
