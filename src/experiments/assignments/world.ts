// One run as an assignment's scenario sees it: the cluster, the program's replicas, the faults and the verdict.

import type { Random } from '../../base/env/random.ts';
import type { ProgramError } from '../../cluster/user-code/sandbox/errors.ts';
import { nodes } from '../../kubernetes/client/index.ts';
import type { Stage } from './assignment.ts';
import { Faults, randomFor } from './faults.ts';
import type { Call, Culprit, Failure, Property } from './protocol.ts';
import type { Recording } from './recording.ts';
import { Replicas } from './replicas.ts';
import type { Program } from './simulation/incarnation.ts';
import { type PodBehaviour, playNodes } from './simulation/nodes.ts';
import type { Server } from './simulation/server.ts';
import { type FaultPolicy, Wire } from './simulation/wire.ts';
import { type Sender, World } from './simulation/world.ts';

export interface ScenarioRunOptions {
  server: Server;
  stage: Stage;
  program: Program;
  only: readonly string[] | undefined;
  recording: Recording | undefined;
}

export class ScenarioRun extends World {
  readonly stage: Stage;
  /** For the scenario's choices. Draw in an order that does not depend on the program or the faults. */
  readonly random: Random;
  readonly faults: Faults;
  readonly replicas: Replicas;
  readonly scores = new Map<string, number>();
  /** The first failure, which ends the run. */
  failure: Pick<Failure, 'reason' | 'message' | 'time'> | undefined;

  constructor({ server, stage, program, only, recording }: ScenarioRunOptions) {
    super(server, recording);
    const { seed } = this.simulation;
    this.stage = stage;
    this.random = randomFor(seed, 'scenario');
    const record = (component: string, what: string) => recording?.note(component, what, 'fault');
    this.faults = new Faults({ seed, kinds: stage.faults, only, elapsed: () => this.elapsed(), record });
    this.replicas = new Replicas(this, program);
  }

  /** Which of `count` cases this seed plays. Seed 1 plays the first, and any `count` consecutive seeds play them all. */
  caseIndex(count: number): number {
    const remainder = (this.simulation.seed - 1) % count;
    // The remainder is negative for a seed below 1.
    return (remainder + count) % count;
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

  /** A connection with latency, for the program's replicas or a built-in component. */
  wire(of: 'program' | 'component', faults?: FaultPolicy): Wire {
    const handle = (request: Request, sender: Sender) => this.handle(request, of === 'program' ? sender : undefined);
    return new Wire(this.simulation, randomFor(this.simulation.seed, of), handle, faults);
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

  override end(): void {
    this.replicas.stopAll();
    super.end();
  }

  #failWith(reason: Failure['reason'], message: string, culprit?: Culprit, call?: Call): void {
    if (this.failure) return;
    this.failure = { reason, message, time: this.elapsed() };
    // The API server records the commit that caused it later in this instant.
    this.simulation.after(0, () => this.recording?.violation(message, culprit, call));
  }
}
