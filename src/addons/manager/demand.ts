// Decides when an on-demand add-on starts, and when it stops again.
// Invariant: it stops only if it was started on demand, and nobody has changed the workloads that would be deleted.

import type { Clock } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import type { AddonSpec, AddonStatus } from '../../kubernetes/api/addon-state.ts';
import {
  causeOf,
  type InformerFactory,
  type KubernetesObject,
  type RestClient,
} from '../../kubernetes/client/index.ts';
import type { Addon, Manifest, OnDemand } from '../addon.ts';
import { isReplaced } from './install.ts';
import { otherInstaller } from './legacy.ts';
import { getLive } from './objects.ts';

/** It keeps running for this long without a use, so that deleting a manifest and applying it again restarts nothing. */
const lingerMs = 60_000;

type Request = Pick<AddonSpec, 'state' | 'triggered'>;

export class Demand {
  readonly #clock: Clock;
  readonly #addon: Addon;
  #isNeeded = false;
  /** In monotonic time. */
  #lastNeededAt: number;

  constructor(
    clock: Clock,
    informers: InformerFactory,
    addon: Addon,
    { inputs, isNeeded }: OnDemand,
    onChange: (cause: ReturnType<typeof causeOf>) => void,
  ) {
    this.#clock = clock;
    this.#addon = addon;
    this.#lastNeededAt = monotonic(clock);
    const update = (object: KubernetesObject) => {
      if (this.#isNeeded === isNeeded((resource) => informers.of(resource).lister.list())) return;
      this.#isNeeded = !this.#isNeeded;
      this.#lastNeededAt = monotonic(clock);
      onChange(causeOf(object));
    };
    for (const resource of inputs) informers.of(resource).addHandler({ onAddOrUpdate: update, onDelete: update });
  }

  /** The state to be in, and when that may change without an event. `current` is not a choice of the user's. */
  async decide(
    client: RestClient,
    current: AddonSpec | undefined,
    { objects = [] }: AddonStatus,
  ): Promise<{ request: Request; recheckMs?: number }> {
    const running: Request = { state: 'enabled', triggered: true };
    const waiting: Request = { state: 'on-demand' };
    if (!current?.triggered) {
      const installer = await otherInstaller(client, this.#addon);
      if (installer === 'earlier release' && !current) return { request: { state: 'enabled' } };
      return { request: this.#isNeeded && !installer ? running : waiting };
    }
    if (this.#isNeeded) return { request: running };
    const recheckMs = this.#lastNeededAt + lingerMs - monotonic(this.#clock);
    if (recheckMs > 0) return { request: running, recheckMs };
    return { request: (await isEdited(client, objects)) ? running : waiting };
  }
}

/** Applying upstream's manifests over the add-on's counts too. */
async function isEdited(client: RestClient, manifests: readonly Manifest[]): Promise<boolean> {
  const workloads = manifests.filter(({ kind }) => kind === 'Deployment' || kind === 'Service');
  const live = await Promise.all(workloads.map((manifest) => getLive(client, manifest)));
  return live.some((object) => object && isReplaced(object));
}
