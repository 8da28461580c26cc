// The replicas of the student's program. Each incarnation has its own sandbox, and so loses its memory in a crash.

import type { QuickJSWASMModule } from 'quickjs-emscripten-core';
import { libraryFor, type Registration, startProgram } from '../cluster/user-code/program.ts';
import type { Env, Running } from '../env/env.ts';
import { messageOf } from '../lib/errors.ts';
import type { LibraryExtension } from './assignment.ts';
import { faultPolicyFrom } from './fault-policy.ts';
import { ProgramError } from './sandbox/engine.ts';
import { Sandbox } from './sandbox/sandbox.ts';
import { forbid } from './simulation/permissions.ts';
import { url } from './simulation/server.ts';
import type { Incarnation, Wire } from './simulation/wire.ts';
import type { ScenarioRun } from './world.ts';

/** One incarnation. `die` crashes it, and it restarts within 5 s. */
export interface Replica extends Incarnation {
  env: Env;
  /** While this is pending, its requests are not sent and it receives no responses. */
  paused?: Promise<void>;
}

export interface Program {
  engine: QuickJSWASMModule;
  code: string;
}

const computeBudget = 3000;
const requestBudget = 2000;

export class Replicas {
  /** Set it before the first replica starts. */
  library: LibraryExtension | undefined;
  /** Called for each API request. The program receives the response once the returned promise has resolved. */
  delayResponse: ((replica: Replica, method: string, url: string) => Promise<unknown> | undefined) | undefined;
  /** The resources and subresources that the assignment lets the program write. */
  writable: readonly string[] = [];
  /** The last exception that the program did not catch, as a hint when it makes no progress. */
  lastError: string | undefined;
  readonly #world: ScenarioRun;
  readonly #program: Program;
  readonly #wire: Wire;
  readonly #budget: { left: number };
  readonly #running = new Map<string, { replica: Replica; stop(): void }>();
  #requests = 0;

  constructor(world: ScenarioRun, program: Program) {
    this.#world = world;
    this.#program = program;
    this.#wire = world.wire('program', faultPolicyFrom(world.faults, world.clientFor('other')));
    this.#budget = { left: computeBudget * (world.stage.budget ?? 1) };
  }

  /** The latest incarnation, which may have crashed. Undefined if the replica is stopped. */
  get(name: string): Replica | undefined {
    return this.#running.get(name)?.replica;
  }

  start(name = 'replica-1'): void {
    const world = this.#world;
    let running: Running | undefined;
    let cancelRestart: (() => void) | undefined;
    const stop = () => {
      cancelRestart?.();
      replica.alive = false;
      world.simulation.kill(name);
      sandbox.dispose();
      void running?.stop();
    };
    const die = () => {
      if (!replica.alive) return;
      stop();
      cancelRestart = world.simulation.after(1000 + 4000 * env.random.next(), () => this.start(name));
    };
    const env = world.env(name, (input, init) => this.#fetchUnlessPaused(replica, input, init));
    const replica: Replica = { name, env, alive: true, mute: false, die };
    const print = (text: string) => void (replica.alive && world.recording?.print(name, text));
    const sandbox = new Sandbox({
      engine: this.#program.engine,
      env,
      budget: this.#budget,
      print,
      onError: (message) => {
        this.lastError = message.slice(0, 500);
      },
      onFailure: (error) => world.fail(error),
    });
    this.#running.set(name, { replica, stop });
    world.recording?.note(name, 'runs');
    try {
      const registrations: Registration[] = [];
      sandbox.load(this.#program.code, { ...libraryFor(registrations), ...this.library?.(replica) });
      running = startProgram(env, registrations, { server: url, token: 'program', leaderElect: false, print });
    } catch (error) {
      world.fail(new ProgramError('exception', messageOf(error)));
    }
  }

  stop(name: string): void {
    this.#running.get(name)?.stop();
    this.#running.delete(name);
  }

  stopAll(): void {
    for (const name of this.#running.keys()) this.stop(name);
  }

  async #fetchUnlessPaused(replica: Replica, input: string, init?: RequestInit): Promise<Response> {
    await replica.paused;
    const delay = this.delayResponse?.(replica, init?.method ?? 'GET', input);
    return this.#fetch(replica, input, init).finally(async () => {
      await delay;
      await replica.paused;
      if (!replica.alive) await new Promise(() => {});
    });
  }

  #fetch(replica: Replica, input: string, init?: RequestInit): Promise<Response> {
    const limit = requestBudget * (this.#world.stage.budget ?? 1);
    const method = init?.method ?? 'GET';
    if (++this.#requests <= limit) {
      const forbidden = forbid(method, input, this.writable);
      return forbidden ? this.#world.sleep(1).then(() => forbidden) : this.#wire.fetch(replica, input, init);
    }
    const last = `${method} ${new URL(input).pathname}`;
    const message = `The program sent more than ${limit} requests, most recently ${last}. Look for a loop that does not wait, or a reconcile that always triggers another.`;
    this.#world.fail(new ProgramError('endless loop', message));
    return new Promise(() => {});
  }
}
