// The position in a replay. With a run without faults beside it, one run leads, and the other follows.

import type { Replay } from '../../experiments/assignments/protocol.ts';
import type { Detail } from '../../explain/sequence/selection.ts';
import { type Alignment, align } from './alignment.ts';
import { Recording } from './recording.ts';

export class PlayedRun {
  readonly replay: Replay;
  recording: Recording;
  position = $state(0);
  /** With the other run, if there is one. */
  alignment = $state.raw<Alignment>();

  constructor(replay: Replay, detail: Detail) {
    this.replay = replay;
    this.recording = $state.raw(new Recording(replay, detail));
  }

  get last(): number {
    return this.recording.sequence.rows.length - 1;
  }

  /** Stays at the same row, or else at the same state. */
  setDetail(detail: Detail): void {
    const id = this.recording.sequence.rows[this.position]?.id;
    const seq = this.recording.seqAt(this.position);
    this.recording = new Recording(this.replay, detail);
    const same = this.recording.sequence.rows.findIndex((row) => row.id === id);
    this.position = same < 0 ? this.recording.positionOf(seq) : same;
  }
}

export class Playback {
  readonly main: PlayedRun;
  /** The run without faults. */
  readonly baseline: PlayedRun | undefined;
  leader: PlayedRun;
  #detail = $state<Detail>('main');

  constructor(replay: Replay, baseline: Replay | undefined) {
    this.main = new PlayedRun(replay, this.#detail);
    this.baseline = baseline && new PlayedRun(baseline, this.#detail);
    this.leader = $state.raw(this.main);
    this.#align();
  }

  get detail(): Detail {
    return this.#detail;
  }

  set detail(detail: Detail) {
    this.#detail = detail;
    this.main.setDetail(detail);
    this.baseline?.setDetail(detail);
    this.#align();
  }

  titleOf(run: PlayedRun): string {
    if (run === this.baseline) return 'Without faults';
    return run.recording.faults.length === 1 ? 'With the fault' : 'With the faults';
  }

  /** Makes `run` the leader. Does nothing without a position. */
  goTo(position: number | undefined, run = this.leader): void {
    if (position === undefined) return;
    this.leader = run;
    run.position = Math.max(0, Math.min(run.last, position));
    const follower = run === this.main ? this.baseline : this.main;
    if (follower) follower.position = run.alignment?.counterparts[run.position] ?? 0;
  }

  #align(): void {
    const { main, baseline } = this;
    if (!baseline) return;
    main.alignment = align(main.recording, baseline.recording);
    baseline.alignment = align(baseline.recording, main.recording);
  }
}
