// Lets a scenario catch the program's calls, and decide when and how each ends. A call is held until the scenario has
// done something else, so no delay in the program avoids the race.
//
// Patterns match the replica and the call: "replica-1 PUT leases/writer" or "replica-1 cloud.list()".

import { describeRequest } from './fault-policy.ts';
import type { Replica } from './replicas.ts';
import type { ScenarioRun } from './world.ts';

export interface HeldCall {
  replica: Replica;
  /**
   * Lets the request take effect, but holds the response. A request to the API server is already on its way: only a
   * request that the scenario sends at once overtakes it.
   */
  arrive(): Promise<void>;
  /** Completes the call. */
  respond(): void;
  /** Makes the call throw. The request can still arrive. */
  timeOut(): void;
}

interface Rule {
  pattern: RegExp;
  times: number;
  handle(replica: Replica, call: string, effect: () => unknown): Promise<unknown>;
}

/** An injected error takes no time, so a retry loop without a delay needs a limit. */
const maxErrors = 200;
const apiLatencyMs = 5;

export const timeout = (call: string): Error => new Error(`${call} timed out`);

export class Interceptor {
  readonly #world: ScenarioRun;
  readonly #rules = new Set<Rule>();

  constructor(world: ScenarioRun) {
    this.#world = world;
    world.replicas.delayResponse = (replica, method, url) => {
      const request = describeRequest(method, url);
      return request ? this.intercept(replica, request, () => {}) : undefined;
    };
  }

  /** Returns or throws the outcome of a call, if the scenario has asked for it. */
  intercept<T>(replica: Replica, call: string, effect: () => T): Promise<T> | undefined {
    const rule = [...this.#rules].find(({ pattern }) => pattern.test(`${replica.name} ${call}`));
    if (!rule || !replica.alive) return undefined;
    if (--rule.times === 0) this.#rules.delete(rule);
    return rule.handle(replica, call, effect) as Promise<T>;
  }

  /** Holds the next matching call. Returns undefined if there is none within `waitMs`. */
  hold(pattern: RegExp, waitMs: number): Promise<HeldCall | undefined> {
    return this.#next(pattern, waitMs, (caught) => (replica, call, effect) => {
      let result: Promise<unknown> | undefined;
      const send = () => (result ??= Promise.resolve().then(effect));
      const response = new Promise((resolve, reject) =>
        caught({
          replica,
          arrive: async () => {
            await Promise.allSettled([send(), this.#world.sleep(apiLatencyMs)]);
          },
          respond: () => void send().then(resolve, reject),
          timeOut: () => {
            this.#note(replica, `gets a timeout for ${call}`);
            reject(timeout(call));
          },
        }),
      );
      // It can be rejected before the replica awaits it.
      response.catch(() => {});
      return response;
    });
  }

  /** Fails the next matching call without an effect, and all that follow it within `forMs`. False if none came. */
  async fail(pattern: RegExp, errorFor: (call: string) => Error, waitMs: number, forMs = 0): Promise<boolean> {
    const handle = (replica: Replica, call: string) => {
      this.#note(replica, `gets an error for ${call}, which has no effect`);
      throw errorFor(call);
    };
    const outage = { pattern, times: maxErrors, handle };
    const failed = await this.#next<true>(pattern, waitMs, (caught) => (replica, call) => {
      if (forMs > 0) this.#rules.add(outage);
      caught(true);
      return handle(replica, call);
    });
    if (failed) await this.#world.sleep(forMs);
    this.#rules.delete(outage);
    return Boolean(failed);
  }

  /** Handles the next matching call. Resolves to what the handler passes to `caught`, or undefined after `waitMs`. */
  #next<T>(pattern: RegExp, waitMs: number, handler: (caught: (value: T) => void) => Rule['handle']) {
    return new Promise<T | undefined>((resolve) => {
      const rule = { pattern, times: 1, handle: handler(resolve) };
      this.#rules.add(rule);
      this.#world.simulation.after(waitMs, () => {
        const wasUnmatched = this.#rules.delete(rule);
        if (wasUnmatched) resolve(undefined);
      });
    });
  }

  #note({ name }: Replica, what: string): void {
    this.#world.recording?.note(name, what, 'fault');
  }
}
