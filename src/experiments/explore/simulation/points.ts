// The points of one run at which a fault could occur, and the choice of those at which one does.

import type { Call } from '../../assignments/protocol.ts';
import type { World } from '../../assignments/simulation/world.ts';
import { type Fault, type FaultDetails, type FaultId, type FaultKind, faultId, type Schedule } from '../faults.ts';
import type { Point } from '../report.ts';
import { faultText } from '../text/fault-text.ts';

export interface Source {
  name: string;
  call?: Call | undefined;
}

export class Points {
  /** How many of the user's changes have begun. */
  change = 0;
  readonly faults: Fault[] = [];
  /** The points after the last fault. */
  readonly further: Point[] = [];
  readonly #world: World;
  readonly #schedule: Schedule;
  readonly #onFault: () => void;
  readonly #counts = new Map<string, number>();
  readonly #ids = new Set<FaultId>();
  /** The change during which the program last lost its memory. */
  #restartedIn: number | undefined;
  #hasRecovered = true;

  constructor(world: World, schedule: Schedule, onFault: () => void) {
    this.#world = world;
    this.#schedule = schedule;
    this.#onFault = onFault;
  }

  get isScheduleDone(): boolean {
    return this.faults.length === this.#schedule.length;
  }

  nextChange(): void {
    this.change++;
    this.#counts.clear();
  }

  restarted(): void {
    this.#restartedIn = this.change;
  }

  /** The cluster is in the state of the run without faults. */
  recovered(): void {
    this.#hasRecovered = true;
  }

  /** Makes a description unique within the user's change. */
  name(description: string): string {
    const count = (this.#counts.get(description) ?? 0) + 1;
    this.#counts.set(description, count);
    return `${description} ${count}`;
  }

  /** Whether a fault of this kind occurs at a point. If so, it is recorded, and the caller must inject it. */
  occurs(kind: FaultKind, point: string, source: Source, details: () => FaultDetails): boolean {
    const { change } = this;
    const id = this.#newId(kind, point);
    if (this.isScheduleDone) {
      this.further.push(this.#hasRecovered ? { id, key: `${this.#restartedIn} ${id}` } : { id });
      return false;
    }
    if (id !== this.#schedule[this.faults.length]) return false;
    const fault = { ...details(), id, change, time: this.#world.elapsed(), line: source.call?.lines[0] };
    this.faults.push(fault);
    this.#hasRecovered = false;
    const { recording } = this.#world;
    recording?.during(source.call, () => recording.note(source.name, faultText(fault), 'fault'));
    this.#onFault();
    return true;
  }

  /** Records what the program goes through when a lasting fault ends. */
  note(replica: string, what: string): void {
    this.#world.recording?.note(replica, what);
  }

  /** A write that was held up has a name from an earlier change, which a write of this change can get again. */
  #newId(kind: FaultKind, point: string): FaultId {
    const id = faultId(this.change, kind, point);
    if (this.#ids.has(id)) return this.#newId(kind, `${point} again`);
    this.#ids.add(id);
    return id;
  }
}
