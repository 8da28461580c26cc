// One run as a scenario sees it: the API server, the program's replicas, the faults and the verdict.
//
// Invariant: each request reaches the API server at a virtual instant of its own, which identifies the writer of a
// change and makes the order of requests independent of the host's task scheduling.

import { type KubernetesObject, nodes, type Resource, RestClient } from '../client/index.ts';
import type { Mirror } from '../cluster/in-process/mirror.ts';
import type { ProgramError } from '../cluster/user-code/sandbox/errors.ts';
import type { Env } from '../env/env.ts';
import type { Random } from '../env/random.ts';
import type { Simulation } from '../env/simulated/simulation.ts';
import type { Stage } from './assignment.ts';
import { Faults, randomFor } from './faults.ts';
import type { Call, Culprit, Failure, Property } from './protocol.ts';
import type { Recording } from './recording.ts';
import { type Program, Replicas, type Sender } from './replicas.ts';
import { type PodBehaviour, playNodes } from './simulation/nodes.ts';
import { requestOf, type Server, type User, url, withTrace } from './simulation/server.ts';
import { type FaultPolicy, Wire } from './simulation/wire.ts';

export interface Write<T> {
  /** The new state, or the last one if it is `gone`. */
  object: T;
  old: T | undefined;
  gone: boolean;
  /** The replica that wrote it, if the program did. */
  replica: string | undefined;
}

export interface ScenarioRunOptions {
  simulation: Simulation;
  server: Server;
  stage: Stage;
  program: Program;
  only: readonly string[] | undefined;
  recording: Recording | undefined;
}

const minLatencyMs = 0.01;

export class ScenarioRun {
  readonly simulation: Simulation;
  readonly stage: Stage;
  /** Only in a replay. */
  readonly recording: Recording | undefined;
  /** The true state of the cluster. */
  readonly mirror: Mirror;
  /** For the scenario's choices. Draw in an order that does not depend on the program or the faults. */
  readonly random: Random;
  /** The user's client. It has no faults. */
  readonly client: RestClient;
  readonly faults: Faults;
  readonly replicas: Replicas;
  readonly scores = new Map<string, number>();
  /** The first failure, which ends the run. */
  failure: Pick<Failure, 'reason' | 'message' | 'time'> | undefined;
  /** An error of the scenario or the engine, which also ends the run. */
  error: unknown;
  readonly #server: Server;
  readonly #start: number;
  readonly #latency: Random;
  readonly #ended = new AbortController();
  readonly #waiting = new Map<() => unknown, () => void>();
  #lastRequest: { time: number; replica?: string } = { time: 0 };

  constructor({ simulation, server, stage, program, only, recording }: ScenarioRunOptions) {
    const { seed } = simulation;
    this.simulation = simulation;
    this.stage = stage;
    this.recording = recording;
    this.mirror = server.mirror;
    this.#server = server;
    this.#start = simulation.now();
    this.#latency = randomFor(seed, 'latency');
    this.random = randomFor(seed, 'scenario');
    this.client = this.clientFor('admin');
    const record = (component: string, what: string) => recording?.note(component, what, 'fault');
    this.faults = new Faults({ seed, kinds: stage.faults, only, elapsed: () => this.elapsed(), record });
    this.replicas = new Replicas(this, program);
    this.mirror.onChange((change) => {
      recording?.change(change);
      for (const [holds, resolve] of this.#waiting) if (holds()) resolve();
    });
  }

  /** Aborts when the run ends. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  /** Virtual ms since the run started. */
  elapsed(): number {
    return this.simulation.now() - this.#start;
  }

  /** Which of `count` cases this seed plays. Seed 1 plays the first, and any `count` consecutive seeds play them all. */
  caseIndex(count: number): number {
    const remainder = (this.simulation.seed - 1) % count;
    // The remainder is negative for a seed below 1.
    return (remainder + count) % count;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(ms, resolve));
  }

  /** Waits until the condition holds after a write, or for `timeoutMs`. Returns whether it holds. */
  async until(holds: () => unknown, timeoutMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    if (holds()) return true;
    await new Promise<void>((resolve) => {
      this.#waiting.set(holds, resolve);
      if (Number.isFinite(timeoutMs)) this.simulation.after(timeoutMs, resolve);
    });
    this.#waiting.delete(holds);
    return Boolean(holds());
  }

  /** Calls the listener at every revision of a resource, or of all resources. `mirror` already includes the write. */
  on<T extends KubernetesObject>(of: Resource<T> | 'all', listener: (write: Write<T>) => void): void {
    this.mirror.onChange(({ object, old, gone }) => {
      if (of !== 'all' && object.kind !== of.kind) return;
      const { time, replica } = this.#lastRequest;
      const writer = time === this.simulation.now() ? replica : undefined;
      try {
        listener({ object: object as T, old: old as T | undefined, gone, replica: writer });
      } catch (error) {
        this.error ??= error;
      }
    });
  }

  /** Fails the run, unless the stage does not have the property. */
  violate(property: Property, message: string, culprit?: Culprit): void {
    if (!this.stage.properties.includes(property)) return;
    const call = property.kind === 'safety' ? this.recording?.call : undefined;
    this.#failWith(property, this.replicas.display(message), culprit, call);
  }

  fail({ kind, line, message }: ProgramError): void {
    const reason = { kind, ...(line && { line }) };
    const call = line ? this.recording?.newCall([line]) : undefined;
    this.#failWith(reason, message, undefined, call);
  }

  /** A client without faults. */
  clientFor(user: User): RestClient {
    const fetch = (input: string, init?: RequestInit) => this.#handle(requestOf(input, init));
    return new RestClient({ fetch, server: url, token: user, userAgent: user === 'admin' ? 'kubectl' : user });
  }

  /** A connection with latency, for the program's replicas or a built-in component. */
  wire(of: 'program' | 'component', faults?: FaultPolicy): Wire {
    const handle = (request: Request, sender: Sender) => this.#handle(request, of === 'program' ? sender : undefined);
    return new Wire(this.simulation, randomFor(this.simulation.seed, of), handle, faults);
  }

  /** Starts a process whose requests go to `fetch`. */
  env(name: string, fetch: (input: string, init?: RequestInit) => Promise<Response>): Env {
    const env = withTrace(this.simulation.env(name), this.recording?.traceOf(name));
    return Object.create(env, { network: { value: { ...env.network, fetch } } });
  }

  /** Adds a node, and a scheduler and kubelet that run all pods on it. */
  async runPods(behaviour: PodBehaviour): Promise<void> {
    const { simulation, mirror } = this;
    const client = this.clientFor('kubelet');
    const scheduler = this.clientFor('scheduler');
    const random = randomFor(simulation.seed, 'pods');
    await client.create(nodes, { metadata: { name: 'node-1' }, spec: {} });
    const wait = (max: number) => this.sleep(max * random.next());
    // A program can write a pod that the kubelet cannot run. The properties judge the consequences.
    const violation = (text: string) => this.recording?.print('kubelet', text);
    playNodes(
      { simulation, mirror, client, scheduler, random, wait, until: (holds) => this.until(holds), violation },
      behaviour,
    );
  }

  end(): void {
    this.replicas.stopAll();
    this.#ended.abort();
  }

  #failWith(reason: Failure['reason'], message: string, culprit?: Culprit, call?: Call): void {
    if (this.failure) return;
    this.failure = { reason, message, time: this.elapsed() };
    // The API server records the commit that caused it later in this instant.
    this.simulation.after(0, () => this.recording?.violation(message, culprit, call));
  }

  async #handle(request: Request, sender?: Sender): Promise<Response> {
    // Waits for an instant that no other request has used.
    do await this.sleep(minLatencyMs + this.#latency.next());
    while (this.#lastRequest.time === this.simulation.now());
    this.#lastRequest = { time: this.simulation.now(), replica: sender?.name };
    this.recording?.serve(sender?.call);
    return this.#server.handle(request);
  }
}
