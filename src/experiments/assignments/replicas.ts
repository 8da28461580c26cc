// The replicas of the student's program, with their permissions and limits.

import type { Env } from '../../base/env/env.ts';
import { failureOf, ProgramError } from '../../cluster/user-code/sandbox/errors.ts';
import type { LibraryExtension } from './assignment.ts';
import { createFaultPolicy, describeRequest } from './fault-policy.ts';
import type { Call } from './protocol.ts';
import { nameReplicas } from './replica-names.ts';
import { type Program, startIncarnation } from './simulation/incarnation.ts';
import { forbid } from './simulation/permissions.ts';
import type { FaultPolicy, Incarnation, Wire } from './simulation/wire.ts';
import type { Sender } from './simulation/world.ts';
import type { ScenarioRun } from './world.ts';

/** One incarnation. `die` crashes it, and it restarts within 5 s. */
export interface Replica extends Incarnation {
  env: Env;
  /** While this is pending, its requests are not sent and it receives no responses. */
  paused?: Promise<void>;
}

const computeBudget = 3000;
const requestBudget = 2000;
const minRestartMs = 1000;
const restartSpreadMs = 4000;
const maxErrorLength = 500;
const maxRejectionLength = 300;
/** BadRequest, Forbidden and Invalid. No fault causes these, and no retry fixes them. */
const rejections = [400, 403, 422];
/** These indicate a bug, which a retry does not fix. */
const bugs = ['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError'];

export class Replicas {
  /** Set it before the first replica starts. */
  library: LibraryExtension | undefined;
  /** Called for each API request. The program receives the response once the returned promise has resolved. */
  delayResponse: ((replica: Replica, method: string, url: string) => Promise<unknown> | undefined) | undefined;
  /** The resources and subresources that the assignment lets the program write. */
  writable: readonly string[] = [];
  /** Where it may write them. */
  readonly namespaces = ['default'];
  /** The last exception that the program did not catch. */
  #lastError: string | undefined;
  #lastRejection: { request: string; message: string } | undefined;
  readonly #world: ScenarioRun;
  readonly #program: Program;
  readonly #wire: Wire;
  readonly #budget: { left: number };
  readonly #running = new Map<string, { replica: Replica; stop(): void }>();
  readonly #started = new Set<string>();
  #requests = 0;

  constructor(world: ScenarioRun, program: Program) {
    this.#world = world;
    this.#program = program;
    const policy = createFaultPolicy(world.faults, world.clientFor('other'));
    const { recording } = world;
    const traced: FaultPolicy | undefined = recording && {
      ...policy,
      write: (sender: Sender, ...request) => recording.during(sender.call, () => policy.write(sender, ...request)),
    };
    this.#wire = world.wire('program', traced ?? policy);
    this.#budget = { left: computeBudget * (world.stage.budget ?? 1) };
  }

  /** The latest incarnation, which may have crashed. Undefined if the replica is stopped. */
  get(name: string): Replica | undefined {
    return this.#running.get(name)?.replica;
  }

  /** A text with the replicas' internal names, reworded for the student. */
  display(text: string): string {
    return nameReplicas(text, this.#started.size);
  }

  /** The errors that may explain a lack of progress, to append to a message, or ''. */
  errorHint(): string {
    const uncaught = this.#lastError ? ` The program's last uncaught error: ${this.#lastError}` : '';
    if (!this.#lastRejection) return uncaught;
    const { request, message } = this.#lastRejection;
    const reason = uncaught.includes(message) ? '' : `: ${message}`;
    return ` The program's last rejected request: ${request}${reason}.${uncaught}`;
  }

  clearErrors(): void {
    this.#lastError = undefined;
    this.#lastRejection = undefined;
  }

  start(name = 'replica-1'): void {
    const world = this.#world;
    this.#started.add(name);
    let stopProgram: (() => void) | undefined;
    let cancelRestart: (() => void) | undefined;
    const stop = () => {
      cancelRestart?.();
      replica.alive = false;
      world.simulation.kill(name);
      stopProgram?.();
    };
    const die = () => {
      if (!replica.alive) return;
      stop();
      cancelRestart = world.simulation.after(minRestartMs + restartSpreadMs * env.random.next(), () =>
        this.start(name),
      );
    };
    const env = world.env(name, (input, init) => this.#fetchUnlessPaused(replica, input, init));
    const replica: Replica = { name, env, alive: true, mute: false, die };
    this.#running.set(name, { replica, stop });
    stopProgram = startIncarnation(this.#program, {
      env,
      recording: world.recording,
      budget: this.#budget,
      library: this.library?.(replica),
      fetchFor: (call, input, init) => this.#fetchUnlessPaused(replica, input, init, call),
      toError: (thrown) => {
        if (bugs.includes(thrown.name ?? '')) return failureOf(thrown);
        this.#lastError = String(thrown.message).slice(0, maxErrorLength);
        return new Error(thrown.message);
      },
      onFailure: (error) => world.fail(error),
    });
  }

  stop(name: string): void {
    this.#running.get(name)?.stop();
    this.#running.delete(name);
  }

  stopAll(): void {
    for (const name of this.#running.keys()) this.stop(name);
  }

  async #fetchUnlessPaused(replica: Replica, input: string, init?: RequestInit, call?: Call): Promise<Response> {
    await replica.paused;
    const method = init?.method ?? 'GET';
    const delay = this.delayResponse?.(replica, method, input);
    const sender: Sender = call ? Object.create(replica, { call: { value: call } }) : replica;
    const response = await this.#fetch(sender, input, init).finally(async () => {
      await delay;
      await replica.paused;
      // A crashed replica never gets the response.
      if (!replica.alive) await new Promise(() => {});
    });
    const request = rejections.includes(response.status) && describeRequest(method, input);
    if (request) {
      const { message = '' } = (await response.clone().json()) as { message?: string };
      this.#lastRejection = { request, message: message.slice(0, maxRejectionLength) };
    }
    return response;
  }

  #fetch(sender: Sender, input: string, init?: RequestInit): Promise<Response> {
    const limit = requestBudget * (this.#world.stage.budget ?? 1);
    const method = init?.method ?? 'GET';
    const request = () => `${method} ${new URL(input).pathname}`;
    if (++this.#requests <= limit) {
      const forbidden = forbid(method, input, this.writable, this.namespaces);
      if (!forbidden) return this.#wire.fetch(sender, input, init);
      const { recording } = this.#world;
      recording?.during(sender.call, () => recording.note(sender.name, `gets 403 Forbidden for ${request()}`));
      return this.#world.sleep(1).then(() => forbidden);
    }
    const message = `The program sent more than ${limit} requests, most recently ${request()}. Look for a loop that does not wait, or a reconcile that always triggers another.`;
    this.#world.fail(new ProgramError('endless loop', message));
    return new Promise(() => {});
  }
}
