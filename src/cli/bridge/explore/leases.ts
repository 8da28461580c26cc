// The Leases that a command's replicas hold. A replica that has crashed blocks its successor until they expire.

import { qualifiedName } from '../../../cluster/in-process/mirror.ts';
import type { World } from '../../../experiments/assignments/simulation/world.ts';
import { leases } from '../../../kubernetes/client/index.ts';

const defaultDurationSeconds = 15;
/** A candidate measures the duration from its own first read, and then has to try again. */
const takeoverFactor = 2;

export class Leases {
  /** By the Lease's name. `replica` is undefined once its holder has died. */
  readonly #held = new Map<string, { replica: string | undefined; durationMs: number }>();

  constructor(world: World, onAcquired: () => void) {
    world.on(leases, ({ object: { metadata, spec }, gone, replica }) => {
      const name = qualifiedName(metadata);
      if (gone || !spec?.holderIdentity) this.#held.delete(name);
      else if (replica) {
        if (this.#held.get(name)?.replica !== replica) onAcquired();
        this.#held.set(name, { replica, durationMs: 1000 * (spec.leaseDurationSeconds ?? defaultDurationSeconds) });
      }
    });
  }

  get isAnyHeld(): boolean {
    return [...this.#held.values()].some(({ replica }) => replica !== undefined);
  }

  /** The longest that a replica may need to take over those of the dead. */
  get takeoverMs(): number {
    const abandoned = [...this.#held.values()].filter(({ replica }) => replica === undefined);
    return takeoverFactor * Math.max(0, ...abandoned.map(({ durationMs }) => durationMs));
  }

  abandon(replica: string): void {
    for (const lease of this.#held.values()) if (lease.replica === replica) lease.replica = undefined;
  }

  /** No replica has wanted them. */
  forgetAbandoned(): void {
    for (const [name, { replica }] of this.#held) if (replica === undefined) this.#held.delete(name);
  }
}
