// Keeps a running member's disk current: appends to the WAL, decides when to take a snapshot, and rewrites a disk that
// was deleted.

import { FullDiskError, LostDiskError } from '../../../base/env/disk.ts';
import type { Env } from '../../../base/env/env.ts';
import type { Unsaved } from '../raft/types.ts';
import type { Identity } from './identity.ts';
import type { EtcdMemberConfig } from './member-config.ts';
import type { Replica } from './replica.ts';
import { takeSnapshot } from './snapshot.ts';
import type { Storage } from './storage.ts';

const defaultSnapshotBytes = 16 << 20;
/** With `compressesDisk`. In this time, an idle cluster writes about 90 kB of log. */
const snapshotIntervalMs = 60_000;

interface PersisterParts {
  identity: Identity;
  replica: Pick<Replica, 'raft' | 'state' | 'appliedPoint'>;
  storage: Storage;
  config: Pick<EtcdMemberConfig, 'compressesDisk' | 'snapshotBytes'>;
  trace: Env['trace'];
  now(): number;
  fail(error: unknown): void;
}

export class Persister {
  private readonly parts: PersisterParts;
  /** The local time of the start, or of the last snapshot since then. */
  private snapshotAt: number;
  /** After a snapshot that did not fit, the next one waits until then. */
  private snapshotRetryAt = 0;

  constructor(parts: PersisterParts) {
    this.parts = parts;
    this.snapshotAt = parts.now();
  }

  save(unsaved: Unsaved): Promise<void> {
    return this.parts.storage.save(unsaved).catch((error: unknown) => {
      if (!(error instanceof LostDiskError)) throw error;
      return this.rewriteStorage(error);
    });
  }

  /** Rewrites a deleted disk from memory. No state was lost, so the member keeps its ID. */
  private async rewriteStorage({ message }: LostDiskError): Promise<void> {
    const { identity, replica, storage, trace } = this.parts;
    const { raft } = replica;
    trace.record({ gate: 'raft', intents: [{ type: 'rewriteDisk', message }] });
    const { index, term, conf } = replica.appliedPoint;
    const { head, chunks } = takeSnapshot(replica.state);
    const snapshot = index === 0 ? undefined : { index, term, conf, data: { head, chunks: [...chunks()] } };
    const entries = raft.log.entries.filter((entry) => entry.index > index);
    await storage.rewriteStorage(identity, {
      hardState: raft.hardState,
      entries,
      snapshot,
      saved: false,
      afterSave: [],
    });
  }

  /** Takes a snapshot when the WAL is large or old enough. */
  snapshotIfDue(): void {
    const { replica, storage, config, now, fail } = this.parts;
    const { store } = replica.state;
    const isOld = config.compressesDisk && now() - this.snapshotAt >= snapshotIntervalMs;
    // The WAL is empty while a lost disk is being rewritten.
    const limit = isOld ? 1 : Math.max(config.snapshotBytes ?? defaultSnapshotBytes, store.sizeInUse / 4);
    if (storage.bytesSinceSnapshot < limit || storage.busy || now() < this.snapshotRetryAt) return;
    // A leader's snapshot is pending: its configuration is installed, but its state is not.
    if (replica.raft.log.termAt(replica.appliedPoint.index) === undefined) return;
    this.snapshotAt = now();
    const snapshot = takeSnapshot(replica.state);
    storage
      .saveOwnSnapshot(replica.appliedPoint, snapshot, store.sizeInUse)
      .then((oldest) => store.forgetBuried(oldest))
      .catch((error: unknown) => {
        if (error instanceof FullDiskError) this.snapshotRetryAt = now() + snapshotIntervalMs;
        // The next WAL write handles a deleted disk.
        else if (!(error instanceof LostDiskError)) fail(error);
      })
      .finally(() => snapshot.release());
  }
}
