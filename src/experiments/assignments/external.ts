// Calls from the program to a service outside the cluster, with latency and faults.

import { randomFor } from './faults.ts';
import { type Interceptor, timeout } from './interceptor.ts';
import type { Replica } from './replicas.ts';
import type { ScenarioRun } from './world.ts';

/** Only the first calls of a phase can fail, which bounds the backoff of a correct program. */
const faultyCalls = 10;
const chances = { failure: 0.1, lateRequest: 0.15, lostResponse: 0.15, crash: 0.08 };
const minLateMs = 2000;
const lateSpreadMs = 6000;

/** An error that the service returned: the call had no effect. */
export const rejection = (reason: string, message: string): Error => Object.assign(new Error(message), { reason });
export const unavailable = (call: string): Error =>
  rejection('Unavailable', `${call} failed: the service is unavailable`);

export class ExternalService {
  readonly #world: ScenarioRun;
  readonly #calls: Interceptor;
  readonly #name: string;
  readonly #latency: () => Promise<void>;

  constructor(world: ScenarioRun, calls: Interceptor, name: string, maxLatencyMs: number) {
    const random = randomFor(world.simulation.seed, name);
    this.#world = world;
    this.#calls = calls;
    this.#name = name;
    this.#latency = () => world.sleep(1 + maxLatencyMs * random.next());
  }

  /** Records what the service did. */
  note(what: string): void {
    this.#world.recording?.note(this.#name, what);
  }

  /** A call without random faults. A request that has been sent arrives even if its sender crashes. */
  async read<T>(replica: Replica, call: string, effect: () => T): Promise<T> {
    const traced = this.#world.recording?.bind(effect) ?? effect;
    await replica.paused;
    await this.#latency();
    try {
      return await (this.#calls.intercept(replica, call, traced) ?? traced());
    } finally {
      await this.#latency();
      await replica.paused;
      // A crashed replica never gets the response.
      if (!replica.alive) await new Promise(() => {});
    }
  }

  /** A call that can fail, lose its response, arrive late or coincide with a crash. `call` names it in reports. */
  async write<T>(replica: Replica, call: string, effect: () => T): Promise<T> {
    const { faults, recording } = this.#world;
    const number = faults.count(this.#name);
    const occurs = (kind: string, chance: number, what: string) => {
      const fault = number <= faultyCalls ? faults.draw(kind, `${this.#name} ${number}`, chance) : undefined;
      fault?.report(replica.name, what);
      return fault;
    };
    const fail = (error: Error) => this.read<never>(replica, call, () => raise(error));
    recording?.note(replica.name, `calls ${call}`);
    if (occurs('failed requests', chances.failure, `gets an error for ${call}, which has no effect`))
      return fail(unavailable(call));
    const late = occurs('late requests', chances.lateRequest, `gets a timeout for ${call}, which arrives later`);
    if (late) {
      const arrival = this.#world.sleep(minLateMs + lateSpreadMs * late.random.next());
      arrival.then(recording?.bind(effect) ?? effect).catch(() => {}); // the caller has had its timeout
      return fail(timeout(call));
    }
    if (occurs('lost responses', chances.lostResponse, `loses the response to ${call}, which has been processed`))
      return this.read(replica, call, effect).then(() => raise(timeout(call)));
    const crashes = occurs('crashes', chances.crash, `crashes just after sending ${call}`);
    const response = this.read(replica, call, effect);
    // The crash is deferred, because the program's code is still on the call stack.
    if (crashes) this.#world.simulation.after(0, replica.die);
    return response;
  }
}

function raise(error: Error): never {
  throw error;
}
