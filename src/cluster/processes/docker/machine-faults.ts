// Applies pauses and faults to a Docker node's containers, which follow neither the cluster's clock nor its network.
// Invariant: the machine's clock runs only while its containers do, so that no probe is due on a frozen container.

import type { Clock } from '../../../base/env/clock.ts';
import { realNow, ScaledClock } from '../../../base/env/scaled-clock.ts';
import type { DockerControl } from '../../../kubernetes/cri/docker-control.ts';
import type { DockerFaults } from '../process.ts';

type Control = Pick<DockerControl, 'setFrozen' | 'setImpaired' | 'setCutFromApiServer' | 'powerOff'>;

export class MachineFaults {
  readonly #control: Control;
  readonly #clock = new ScaledClock();
  /** Undefined at first, so that the engine also loses the faults that an earlier process left. */
  #faults: DockerFaults | undefined;
  #applied: Promise<unknown> = Promise.resolve();
  #freeze = new AbortController();
  #isStopped = false;

  constructor(control: Control) {
    this.#control = control;
  }

  /** Real time, without the time that the containers were frozen. */
  get clock(): Clock {
    return this.#clock;
  }

  get frozenSignal(): AbortSignal {
    return this.#freeze.signal;
  }

  set(faults: DockerFaults): void {
    if (this.#isStopped) return;
    const previous = this.#faults;
    this.#faults = faults;
    if (faults.frozen) {
      this.#setRate(0);
      this.#freeze.abort();
    } else if (previous?.frozen) this.#freeze = new AbortController();
    const changes = [
      this.#applied,
      faults.impaired !== previous?.impaired && this.#control.setImpaired(faults.impaired),
      faults.cutFromApiServer !== previous?.cutFromApiServer &&
        this.#control.setCutFromApiServer(faults.cutFromApiServer),
      faults.frozen !== previous?.frozen && this.#control.setFrozen(faults.frozen),
    ];
    // The engine's side keeps the desired state, and applies it when an unreachable engine returns.
    this.#applied = Promise.allSettled(changes).then(() => {
      if (this.#faults === faults && !faults.frozen && !this.#isStopped) this.#setRate(1);
    });
  }

  /** Leaves the pods running without faults. */
  async stop(): Promise<void> {
    if (this.#faults) this.set({ frozen: false, impaired: false, cutFromApiServer: false });
    this.#stopClock();
    await this.#applied;
  }

  powerOff(): Promise<void> {
    this.#stopClock();
    return this.#control.powerOff();
  }

  #stopClock(): void {
    this.#isStopped = true;
    this.#setRate(0);
    this.#clock.close();
  }

  #setRate(rate: 0 | 1): void {
    this.#clock.set({ cluster: this.#clock.now(), real: realNow(), rate });
  }
}
