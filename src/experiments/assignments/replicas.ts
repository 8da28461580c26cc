// Starts, crashes and restarts the replicas of the student's program, and enforces their permissions and limits.
//
// A replica keeps its name across crashes. Each start is a new incarnation of it, which has lost all memory
// (simulation/incarnation.ts). Its requests pass three stages here: the scenario's pauses and delays, then the limits
// and permissions, and then the Wire, the simulated connection to the API server that injects the run's faults.

import type { Env } from '../../base/env/env.ts';
import { failureOf, ProgramError } from '../../cluster/user-code/sandbox/errors.ts';
import type { Thrown } from '../../cluster/user-code/sandbox/protocol.ts';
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

interface RunningReplica {
  replica: Replica;
  stopProgram?: () => void;
  /** Set once it has crashed. */
  cancelRestart?: () => void;
}

/** For all replicas of a run together. A unit is 10,000 jumps and calls of the interpreter. */
const computeBudget = 3000;
/** Also for all replicas together. */
const requestBudget = 2000;
const minRestartMs = 1000;
const restartSpreadMs = 4000;
const maxErrorLength = 500;
const maxRejectionLength = 300;
/** BadRequest, Forbidden and Invalid. No fault causes these, and no retry fixes them. */
const rejectionStatuses = [400, 403, 422];
/** These indicate a bug, which a retry does not fix. */
const bugErrorNames = ['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError'];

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
  readonly #computeBudget: { left: number };
  readonly #maxRequests: number;
  readonly #running = new Map<string, RunningReplica>();
  /** The names of all replicas that have ever run. */
  readonly #started = new Set<string>();
  #requests = 0;

  constructor(world: ScenarioRun, program: Program) {
    this.#world = world;
    this.#program = program;
    this.#wire = world.wire('program', faultPolicyOf(world));
    const budgetFactor = world.stage.budget ?? 1;
    this.#computeBudget = { left: computeBudget * budgetFactor };
    this.#maxRequests = requestBudget * budgetFactor;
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
    const replica: Replica = {
      name,
      env: world.env(name, (input, init) => this.#fetchUnlessPaused(replica, input, init)),
      alive: true,
      isLeaseBlocked: false,
      die: () => this.#crash(running),
    };
    const running: RunningReplica = { replica };
    this.#running.set(name, running);
    running.stopProgram = startIncarnation(this.#program, {
      env: replica.env,
      recording: world.recording,
      budget: this.#computeBudget,
      library: this.library?.(replica),
      fetchFor: (call, input, init) => this.#fetchUnlessPaused(replica, input, init, call),
      toError: (thrown) => this.#onUncaught(thrown),
      onFailure: (error) => world.fail(error),
    });
  }

  stop(name: string): void {
    const running = this.#running.get(name);
    if (running) this.#kill(running);
    this.#running.delete(name);
  }

  stopAll(): void {
    for (const name of this.#running.keys()) this.stop(name);
  }

  /** Ends an incarnation, and cancels its restart if it has crashed. */
  #kill({ replica, stopProgram, cancelRestart }: RunningReplica): void {
    cancelRestart?.();
    replica.alive = false;
    this.#world.simulation.kill(replica.name);
    stopProgram?.();
  }

  #crash(running: RunningReplica): void {
    const { alive, name, env } = running.replica;
    if (!alive) return;
    this.#kill(running);
    const restartMs = minRestartMs + restartSpreadMs * env.random.next();
    running.cancelRestart = this.#world.simulation.after(restartMs, () => this.start(name));
  }

  /**
   * A bug becomes a ProgramError, which fails the run. Any other exception becomes a plain Error, after which the
   * program continues, and is kept for `errorHint`.
   */
  #onUncaught(thrown: Thrown): Error {
    if (bugErrorNames.includes(thrown.name ?? '')) return failureOf(thrown);
    this.#lastError = String(thrown.message).slice(0, maxErrorLength);
    return new Error(thrown.message);
  }

  /** `call` is the place in the program that sent the request. Only a recorded run knows it. */
  async #fetchUnlessPaused(replica: Replica, input: string, init?: RequestInit, call?: Call): Promise<Response> {
    await replica.paused;
    const method = init?.method ?? 'GET';
    const delay = this.delayResponse?.(replica, method, input);
    // The sender inherits from the replica, because a copy's `alive` would miss a crash during the request.
    const sender: Sender = call ? Object.create(replica, { call: { value: call } }) : replica;
    const response = await this.#fetchIfAllowed(sender, input, init).finally(async () => {
      await delay;
      await replica.paused;
      // A crashed replica never gets the response.
      if (!replica.alive) await new Promise(() => {});
    });
    const request = rejectionStatuses.includes(response.status) && describeRequest(method, input);
    if (request) {
      const { message = '' } = (await response.clone().json()) as { message?: string };
      this.#lastRejection = { request, message: message.slice(0, maxRejectionLength) };
    }
    return response;
  }

  #fetchIfAllowed(sender: Sender, input: string, init?: RequestInit): Promise<Response> {
    const method = init?.method ?? 'GET';
    const request = () => `${method} ${new URL(input).pathname}`;
    if (++this.#requests > this.#maxRequests) {
      const message = `The program sent more than ${this.#maxRequests} requests, most recently ${request()}. Look for a loop that does not wait, or a reconcile that always triggers another.`;
      this.#world.fail(new ProgramError('endless loop', message));
      // The run has failed, so the request gets no response.
      return new Promise(() => {});
    }

    const forbidden = forbid(method, input, this.writable, this.namespaces);
    if (!forbidden) return this.#wire.fetch(sender, input, init);
    const { recording } = this.#world;
    recording?.during(sender.call, () => recording.note(sender.name, `gets 403 Forbidden for ${request()}`));
    return this.#world.sleep(1).then(() => forbidden);
  }
}

/** In a recorded run, the fault of a write is attributed to the place in the program that sent it. */
function faultPolicyOf(world: ScenarioRun): FaultPolicy {
  const conflictingClient = world.clientFor('other');
  const policy = createFaultPolicy(world.faults, conflictingClient);
  const { recording } = world;
  if (!recording) return policy;
  return {
    ...policy,
    write: (sender: Sender, ...request) => recording.during(sender.call, () => policy.write(sender, ...request)),
  };
}
