// The faults before and after each write of the program.
//
// A conflict is a real change by another client, so it also causes a watch event. A program that relies on that event
// instead of a retry is correct.

import type { Sender } from '../../assignments/simulation/world.ts';
import type { FaultDetails } from '../faults.ts';
import type { Outages } from './outages.ts';
import type { Points } from './points.ts';
import { type Replicas, secondReplica } from './replicas.ts';
import type { PendingWrite } from './subject.ts';
import type { User } from './user.ts';

export interface WriteFaultParts {
  points: Points;
  outages: Outages;
  user: User;
  replicas(): Replicas;
  /** Resolves when the observers have seen what was just committed. */
  flush(): Promise<void>;
}

type WriteFaultKind = Exclude<FaultDetails['kind'], 'stale' | 'skip' | 'older'>;

const never = () => new Promise<never>(() => {});

export class WriteFaults {
  readonly #parts: WriteFaultParts;
  /** The writes since the last change of any object. A retry among them can only repeat what its first try did. */
  readonly #tried = new Set<string>();
  /** How many changes each replica has made. */
  readonly #changes = new Map<string | undefined, number>();

  constructor(parts: WriteFaultParts) {
    this.#parts = parts;
  }

  /** Called for each change of an object, with the replica that made it. An excluded change is no activity. */
  changed(replica: string | undefined, isActivity: boolean): void {
    if (isActivity) this.#tried.clear();
    this.#changes.set(replica, (this.#changes.get(replica) ?? 0) + 1);
  }

  async write<T>(sender: Sender, write: PendingWrite<T>): Promise<T> {
    const { points, outages, user, flush } = this.#parts;
    const replicas = this.#parts.replicas();
    const { target, causeConflict } = write;
    const description = `${sender.name} ${target.verb} ${target.object} ${target.subresource ?? ''}`;
    const point = points.name(description);
    const occurs = (kind: WriteFaultKind) => points.occurs(kind, point, sender, () => ({ kind, write: target }));
    const isRetry = this.#tried.has(description + write.body);
    this.#tried.add(description + write.body);

    if (!isRetry) {
      if (user.canContinue && occurs('early')) await user.hurry();
      // The first replica pauses, as for a long garbage collection, and does not know that it has been replaced.
      if (!replicas.has(secondReplica) && occurs('replica')) {
        replicas.start(secondReplica);
        const resumed = outages.hold(points.change);
        outages.add(points.change, () => replicas.stop(secondReplica));
        await resumed;
        if (sender.alive) points.note(sender.name, 'continues after its pause');
      }
      if (!causeConflict && occurs('error')) return write.refuse();
      if (causeConflict && occurs('conflict')) await causeConflict();
    }
    if (!sender.alive) return never();

    const before = this.#changes.get(sender.name);
    const response = await write.send();
    await flush();
    // After a write without an effect, these would only repeat the faults of the write before it.
    if (!sender.alive || this.#changes.get(sender.name) === before) return response;
    if (occurs('lost')) write.lose(response);
    if (occurs('crash')) replicas.crash(sender.name);
    else if (user.hasNext && occurs('down')) outages.add(points.change + 1, replicas.kill(sender.name));
    return sender.alive ? response : never();
  }
}
