// The conductor pauses the cluster and steps it one gate at a time. A gate (env/trace.ts) is a named point at which a
// component can be made to wait. Processes report the gates at which they wait, and the conductor releases them. A
// running cluster can also pause at a breakpoint (`stopAt`).
//
// Invariants: while paused, all held gates queue here in arrival order; `step` releases exactly one; `resume` releases
// all, in order. A dead process's waiting gates are dropped.

import type { Gate } from '../env/trace.ts';
import type { UnplacedEvent } from './event.ts';

/** A component that is blocked at a gate. */
export interface WaitingGate {
  /** Unique while it waits. */
  id: number;
  event: UnplacedEvent;
}

/** The conductor's connection to one process. */
export interface GateKeeper {
  /** Sets the gates to hold. Those already waiting must be released by ID. */
  hold(gates: readonly Gate[]): void;
  release(localId: number): void;
}

const steppableGates: readonly Gate[] = [
  'write',
  'watch event',
  'dequeue',
  'reconcile',
  'schedule',
  'bind',
  'sync pod',
  'runtime',
  'sync proxy',
];

export interface ConductorState {
  paused: boolean;
  /** Gates being held while paused. */
  gates: readonly Gate[];
  waiting: readonly WaitingGate[];
  /** The number of steps since the pause began. */
  steps: number;
}

/** A gate waits while the result is pending, as when a viewer in another process evaluates the condition. */
export type GateCondition = (event: UnplacedEvent) => boolean | Promise<boolean>;

/** A script's condition that throws does not match: otherwise its gate would never be released. */
export function breakpointOf(matches: GateCondition): GateCondition {
  if (typeof matches !== 'function') throw new TypeError('stopAt takes a function of the event');
  let isReported = false;
  return (event) => {
    const report = (error: unknown) => {
      if (!isReported) console.error('A breakpoint condition threw, so it does not match this step:', event, error);
      isReported = true;
      return false;
    };
    try {
      const result = matches(event);
      return result instanceof Promise ? result.catch(report) : result;
    } catch (error) {
      return report(error);
    }
  };
}

/** Calls back at once unless the result is pending. */
function onResult(result: ReturnType<GateCondition>, callback: (matches: boolean) => void): void {
  if (result instanceof Promise) void result.then(callback);
  else callback(result);
}

/** Where a waiting gate is released. */
interface GateOrigin {
  process: string;
  localId: number;
  isBreakpoint: boolean;
}

/** What a cluster offers of its conductor, which may be in another process. */
export type ConductorControls = Omit<Conductor, 'onPause'>;

export class Conductor {
  readonly #keepers = new Map<string, GateKeeper>();
  readonly #subscribers = new Set<(state: ConductorState) => void>();
  #state: ConductorState = { paused: false, gates: steppableGates, waiting: [], steps: 0 };
  #localIds = new Map<number, GateOrigin>();
  #nextId = 1;
  #holds: GateCondition = () => true;
  #stops: GateCondition | undefined;
  /** Called when pausing and resuming, to stop and restart the clocks of all processes. */
  onPause: (paused: boolean) => void = () => {};

  get state(): ConductorState {
    return this.#state;
  }

  subscribe(subscriber: (state: ConductorState) => void): () => void {
    this.#subscribers.add(subscriber);
    subscriber(this.#state);
    return () => this.#subscribers.delete(subscriber);
  }

  #set(change: Partial<ConductorState>): void {
    this.#state = { ...this.#state, ...change };
    for (const subscriber of this.#subscribers) subscriber(this.#state);
  }

  /** Registers a process that has started. */
  attach(process: string, keeper: GateKeeper): void {
    this.#keepers.set(process, keeper);
    keeper.hold(this.#heldNow());
  }

  #heldNow(): readonly Gate[] {
    return this.#state.paused || this.#stops ? this.#state.gates : [];
  }

  /** Unregisters a process and drops its waiting gates. */
  detach(process: string): void {
    this.#keepers.delete(process);
    this.withdraw(process, () => true);
  }

  /** Removes waiting gates of a process without releasing them. */
  withdraw(process: string, matches: (localId: number) => boolean): void {
    const gone = new Set<number>();
    for (const [id, origin] of this.#localIds) {
      if (origin.process === process && matches(origin.localId)) gone.add(id);
    }
    if (gone.size === 0) return;
    for (const id of gone) this.#localIds.delete(id);
    this.#set({ waiting: this.#state.waiting.filter((gate) => !gone.has(gate.id)) });
  }

  /** While paused, blocks only events that match `holds`. Releases waiting events that no longer match. */
  select(holds: GateCondition): void {
    this.#holds = holds;
    for (const gate of this.#state.waiting) {
      if (this.#localIds.get(gate.id)?.isBreakpoint) continue;
      onResult(holds(gate.event), (isHeld) => {
        if (isHeld || this.#holds !== holds || !this.#localIds.has(gate.id)) return;
        this.#set({ waiting: this.#state.waiting.filter((waiting) => waiting !== gate) });
        this.#release(gate);
      });
    }
  }

  /** Pauses the cluster when a component reaches a gate that matches `stops`, before it acts. Undefined clears it. */
  stopAt(stops: GateCondition | undefined): void {
    this.#stops = stops && breakpointOf(stops);
    for (const keeper of this.#keepers.values()) keeper.hold(this.#heldNow());
  }

  /** Reports that a process reached a gate. It is released if the gate is not held or the pause has ended. */
  arrived(process: string, localId: number, event: UnplacedEvent): void {
    const keeper = this.#keepers.get(process);
    const decide = (isBreakpoint: boolean) => {
      const holds = this.#holds;
      onResult(isBreakpoint || (this.#state.paused && holds(event)), (isHeld) => {
        const hasEnded = this.#keepers.get(process) !== keeper;
        if (hasEnded) return;
        if (this.#holds !== holds) return decide(isBreakpoint);
        if (isBreakpoint) this.pause();
        else if (!isHeld || !this.#state.paused) return keeper?.release(localId);
        const id = this.#nextId++;
        this.#localIds.set(id, { process, localId, isBreakpoint });
        this.#set({ waiting: [...this.#state.waiting, { id, event }] });
      });
    };
    onResult(this.#stops?.(event) ?? false, (matches) => decide(matches === true));
  }

  /** Stops the cluster's clock and holds gates. */
  pause(gates: readonly Gate[] = this.#state.gates): void {
    const wasPaused = this.#state.paused;
    if (wasPaused && gates === this.#state.gates) return;
    for (const keeper of this.#keepers.values()) keeper.hold(gates);
    this.#set({ paused: true, gates, steps: wasPaused ? this.#state.steps : 0 });
    if (!wasPaused) this.onPause(true);
  }

  /** Releases and returns the given gate, or by default the oldest. Undefined if none is waiting. */
  step(id?: number): WaitingGate | undefined {
    const gate = id === undefined ? this.#state.waiting[0] : this.#state.waiting.find((waiting) => waiting.id === id);
    if (!gate) return undefined;
    this.#set({ waiting: this.#state.waiting.filter((waiting) => waiting !== gate), steps: this.#state.steps + 1 });
    this.#release(gate);
    return gate;
  }

  /** Restarts the clock and releases all gates. */
  resume(): void {
    if (!this.#state.paused) return;
    const waiting = this.#state.waiting;
    this.#set({ paused: false, waiting: [] });
    for (const keeper of this.#keepers.values()) keeper.hold(this.#heldNow());
    this.onPause(false);
    for (const gate of waiting) this.#release(gate);
  }

  #release(gate: WaitingGate): void {
    const at = this.#localIds.get(gate.id);
    this.#localIds.delete(gate.id);
    if (at) this.#keepers.get(at.process)?.release(at.localId);
  }
}
