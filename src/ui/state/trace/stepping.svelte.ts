// Pauses and resumes the cluster, and tracks its pending steps.

import type { ConductorState } from '../../../base/trace/conductor.ts';
import { isDecision } from '../../../base/trace/decisions.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { learnerSettings } from '../../../cluster/storage/index.ts';
import type { Features } from '../features.ts';

type Dependencies = Pick<Features, 'breakpoints' | 'connection' | 'layout' | 'timeline'>;

export class Stepping {
  conductor = $state.raw<ConductorState>({ paused: false, gates: [], waiting: [], steps: 0 });
  /** Hides the next step while the user predicts it. */
  predicting = $state(false);
  /** Whether stepping stops at every gate or only at decisions. */
  everyStep = $state(learnerSettings.get('stepping-every-step') ?? false);
  /** A lesson's Pause is usually followed by a command, so only a breakpoint brings up the timeline. */
  #keepsPanel = false;
  readonly #page: Dependencies;

  constructor(page: Dependencies) {
    this.#page = page;
  }

  /** The pending steps that are visible to the user. */
  get steps(): ConductorState['waiting'] {
    return this.conductor.paused && !this.predicting ? this.conductor.waiting : [];
  }

  setEveryStep(every: boolean): void {
    this.everyStep = every;
    learnerSettings.set('stepping-every-step', every);
    this.#page.connection.cluster?.conductor.select(every ? () => true : isDecision);
  }

  togglePause(): void {
    if (this.#page.layout.window || this.#page.connection.readOnly) return;
    const conductor = this.#page.connection.cluster?.conductor;
    this.#keepsPanel = this.#page.layout.inLesson && !this.conductor.paused;
    if (this.conductor.paused) conductor?.resume();
    else conductor?.pause();
  }

  /** Follows the conductor until the returned function is called. */
  follow(cluster: Cluster): () => void {
    const { breakpoints, layout, timeline } = this.#page;
    return cluster.conductor.subscribe((state) => {
      const before = this.conductor;
      // Pausing, stepping and resuming move the views on from the selected event.
      if (state.paused !== before.paused || state.steps !== before.steps) timeline.select();
      this.conductor = state;
      if (!state.paused || before.paused) return;
      this.setEveryStep(this.everyStep);
      breakpoints.paused();
      if (!this.#keepsPanel && !layout.narrow && layout.shows('timeline')) layout.showBottomPanel('timeline');
      this.#keepsPanel = false;
    });
  }
}
