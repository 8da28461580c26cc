// A viewer's end of the cluster's conductor (the other end is shared-conductor.ts).
//
// Invariants: `pause`, `step` and `resume` show in `state` at once, as with a local conductor, and a state from before
// they arrived is ignored; the conditions and gate keepers outlast a reconnection.

import type { Gate } from '../../base/env/trace.ts';
import {
  breakpointOf,
  type ConductorControls,
  type ConductorState,
  type GateCondition,
  type GateKeeper,
  type WaitingGate,
} from '../../base/trace/conductor.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import type { Caller, GateNotice, SharedParts } from './protocol.ts';

export class LinkedConductor implements ConductorControls {
  state: ConductorState = { paused: false, gates: [], waiting: [], steps: 0 };
  readonly #caller: Caller;
  readonly #subscribers = new Set<(state: ConductorState) => void>();
  readonly #conditions: Record<'stops' | 'holds', GateCondition | undefined> = { stops: undefined, holds: undefined };
  readonly #keepers = new Map<string, { keeper: GateKeeper; waiting: Set<number> }>();
  #isAttached = false;
  #sentCalls = 0;

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  subscribe(subscriber: (state: ConductorState) => void): () => void {
    this.#subscribers.add(subscriber);
    subscriber(this.state);
    return () => this.#subscribers.delete(subscriber);
  }

  pause(gates: readonly Gate[] = this.state.gates): void {
    const { paused, steps } = this.state;
    if (paused && gates === this.state.gates) return;
    this.#caller.send('pause', gates);
    this.#anticipate({ paused: true, gates, steps: paused ? steps : 0 });
  }

  step(id?: number): WaitingGate | undefined {
    const { waiting, steps } = this.state;
    const gate = id === undefined ? waiting[0] : waiting.find((each) => each.id === id);
    if (!gate) return undefined;
    this.#caller.send('step', gate.id);
    this.#anticipate({ waiting: waiting.filter((each) => each !== gate), steps: steps + 1 });
    return gate;
  }

  resume(): void {
    if (!this.state.paused) return;
    this.#caller.send('resume');
    this.#anticipate({ paused: false, waiting: [] });
  }

  select(holds: GateCondition): void {
    this.#conditions.holds = holds;
    if (this.#isAttached) this.#caller.send('select');
  }

  stopAt(stops: GateCondition | undefined): void {
    this.#conditions.stops = stops && breakpointOf(stops);
    if (this.#isAttached) this.#caller.send('setBreakpoint', stops !== undefined);
  }

  attach(process: string, keeper: GateKeeper): void {
    this.#keepers.set(process, { keeper, waiting: new Set() });
    keeper.hold(this.#heldNow());
    if (this.#isAttached) this.#caller.send('attach', process);
  }

  detach(process: string): void {
    this.#keepers.delete(process);
    if (this.#isAttached) this.#caller.send('detach', process);
  }

  arrived(process: string, localId: number, event: UnplacedEvent): void {
    const entry = this.#keepers.get(process);
    if (!this.#isAttached) {
      entry?.keeper.release(localId);
      return;
    }
    entry?.waiting.add(localId);
    this.#caller.send('arrived', process, localId, event);
  }

  withdraw(process: string, matches: (localId: number) => boolean): void {
    const waiting = this.#keepers.get(process)?.waiting ?? new Set();
    const withdrawn = [...waiting].filter((localId) => matches(localId));
    for (const localId of withdrawn) waiting.delete(localId);
    if (withdrawn.length > 0) this.#caller.send('withdraw', process, withdrawn);
  }

  /** Call when the viewer has attached to the cluster. */
  connected(): void {
    this.#isAttached = true;
    this.#sentCalls = 0;
    if (this.#conditions.holds) this.#caller.send('select');
    if (this.#conditions.stops) this.#caller.send('setBreakpoint', true);
    for (const process of this.#keepers.keys()) this.#caller.send('attach', process);
  }

  disconnected(): void {
    this.#isAttached = false;
    for (const { waiting } of this.#keepers.values()) waiting.clear();
    this.#set({ paused: false, waiting: [] });
  }

  update({ state, calls }: SharedParts['conductor']): void {
    if (calls < this.#sentCalls) return;
    // The page renders a gate again if it is another object.
    const known = new Map(this.state.waiting.map((gate) => [gate.id, gate]));
    this.#set({ ...state, waiting: state.waiting.map((gate) => known.get(gate.id) ?? gate) });
  }

  async receive(notice: GateNotice): Promise<void> {
    if (notice.type === 'release') {
      const entry = this.#keepers.get(notice.process);
      if (entry?.waiting.delete(notice.localId)) entry.keeper.release(notice.localId);
      return;
    }
    const matches = await this.#conditions[notice.condition]?.(notice.event);
    if (this.#isAttached) this.#caller.send('answer', notice.id, matches === true);
  }

  /** Shows the outcome of a call that was just sent. */
  #anticipate(outcome: Partial<ConductorState>): void {
    this.#sentCalls++;
    this.#set(outcome);
  }

  #heldNow(): readonly Gate[] {
    return this.state.paused ? this.state.gates : [];
  }

  #set(change: Partial<ConductorState>): void {
    const wasPaused = this.state.paused;
    this.state = { ...this.state, ...change };
    if (this.state.paused !== wasPaused) for (const { keeper } of this.#keepers.values()) keeper.hold(this.#heldNow());
    for (const subscriber of this.#subscribers) subscriber(this.state);
  }
}
