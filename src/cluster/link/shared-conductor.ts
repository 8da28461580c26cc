// Shares a cluster's conductor between its viewers. A gate is a breakpoint if it is one for any viewer, and a pause
// holds it if any viewer selects it.
//
// Invariants: a viewer that stops answering holds up the gates once, and is then ignored until it answers; a viewer that
// has left holds nothing.

import type { Clock } from '../../base/env/clock.ts';
import type { ConductorControls, GateCondition } from '../../base/trace/conductor.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import type { GateCalls, GateNotice } from './protocol.ts';

/** Real ms. It must outlast a page's longest rendering, or breakpoints would be missed. */
const answerTimeoutMs = 2000;

type Condition = Extract<GateNotice, { type: 'question' }>['condition'];

/** The conditions of one viewer. */
class RemoteConditions {
  readonly defined = new Set<Condition>();
  readonly #clock: Clock;
  readonly #notify: (notice: GateNotice) => void;
  readonly #pending = new Map<number, (matches: boolean | undefined) => void>();
  #isResponsive = true;
  #nextId = 1;

  constructor(clock: Clock, notify: (notice: GateNotice) => void) {
    this.#clock = clock;
    this.#notify = notify;
  }

  /** Resolves with undefined if the viewer has no such condition, or does not answer. */
  async evaluate(condition: Condition, event: UnplacedEvent): Promise<boolean | undefined> {
    if (!this.#isResponsive || !this.defined.has(condition)) return undefined;
    const id = this.#nextId++;
    const { promise, resolve } = Promise.withResolvers<boolean | undefined>();
    this.#pending.set(id, resolve);
    this.#notify({ type: 'question', id, condition, event });
    return promise.finally(this.#clock.after(answerTimeoutMs, () => this.giveUp()));
  }

  answer(id: number, matches: boolean): void {
    this.#isResponsive = true;
    this.#pending.get(id)?.(matches);
    this.#pending.delete(id);
  }

  giveUp(): void {
    this.#isResponsive = false;
    for (const resolve of this.#pending.values()) resolve(undefined);
    this.#pending.clear();
  }
}

export class SharedConductor {
  readonly #conductor: ConductorControls;
  readonly #clock: Clock;
  readonly #viewers = new Set<RemoteConditions>();
  #nextViewer = 1;

  /** `clock` must run during a pause. */
  constructor(conductor: ConductorControls, clock: Clock) {
    this.#conductor = conductor;
    this.#clock = clock;
  }

  join(notify: (notice: GateNotice) => void): { calls: GateCalls; leave(): void } {
    const conductor = this.#conductor;
    const viewer = new RemoteConditions(this.#clock, notify);
    this.#viewers.add(viewer);
    const keepers = new Set<string>();
    const prefix = `viewer-${this.#nextViewer++}/`;
    const calls: GateCalls = {
      pause: (gates) => conductor.pause(gates),
      step: (id) => void conductor.step(id),
      resume: () => conductor.resume(),
      select: () => {
        viewer.defined.add('holds');
        this.#applySelections();
      },
      setBreakpoint: (isSet) => {
        if (isSet) viewer.defined.add('stops');
        else viewer.defined.delete('stops');
        this.#applyBreakpoints();
      },
      answer: (id, matches) => viewer.answer(id, matches),
      attach(process) {
        keepers.add(process);
        const release = (localId: number) => notify({ type: 'release', process, localId });
        conductor.attach(prefix + process, { hold() {}, release });
      },
      detach(process) {
        keepers.delete(process);
        conductor.detach(prefix + process);
      },
      arrived: (process, localId, event) => conductor.arrived(prefix + process, localId, event),
      withdraw: (process, localIds) => conductor.withdraw(prefix + process, (id) => localIds.includes(id)),
    };
    const leave = () => {
      this.#viewers.delete(viewer);
      viewer.giveUp();
      for (const process of keepers) calls.detach(process);
      this.#applyBreakpoints();
      this.#applySelections();
      if (this.#viewers.size === 0) conductor.resume();
    };
    return { calls, leave };
  }

  #applyBreakpoints(): void {
    this.#conductor.stopAt(this.#anyViewer('stops', false));
  }

  #applySelections(): void {
    this.#conductor.select(this.#anyViewer('holds', true) ?? (() => true));
  }

  /** Undefined if no viewer has the condition. `otherwise` is its result if none answers. */
  #anyViewer(condition: Condition, otherwise: boolean): GateCondition | undefined {
    if (![...this.#viewers].some(({ defined }) => defined.has(condition))) return undefined;
    return async (event) => {
      const asked = [...this.#viewers];
      const results = await Promise.all(asked.map((viewer) => viewer.evaluate(condition, event)));
      // A viewer may have left while another was awaited. Nobody might be there to end its breakpoint's pause.
      const answers = results.filter((result, i) => result !== undefined && this.#viewers.has(asked[i]!));
      return answers.length > 0 ? answers.includes(true) : otherwise;
    };
  }
}
