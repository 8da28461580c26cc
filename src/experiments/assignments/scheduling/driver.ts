// The actions from which the scheduler's test cases are composed.
//
// Invariant: a node never loses room or eligibility while a binding is in flight or has failed. Except in
// slow-responses.ts, it does so only between rounds, when no pending pod fits. A round starts with a pause, so a program
// that reads the nodes and then the pods cannot see a new pod but miss the change.

import { shuffled } from '../../../base/env/random.ts';
import { pods } from '../../../kubernetes/client/index.ts';
import type { Cell, Machine } from '../cell.ts';
import { Rounds, type Script } from '../rounds.ts';
import type { ScenarioRun } from '../world.ts';
import { completeness, problemOf } from './checker.ts';

export type Case = (driver: Driver) => Promise<void>;

export class Driver {
  readonly world: ScenarioRun;
  readonly cell: Cell;
  readonly #rounds: Rounds;
  readonly #unassigned: Machine[];

  constructor(world: ScenarioRun, cell: Cell) {
    this.world = world;
    this.cell = cell;
    this.#rounds = new Rounds(world);
    // `node` returns the last and the first node before the others, since an incomplete search misses those two.
    const all = [...cell.machines.values()];
    this.#unassigned = [...all.slice(-1), ...all.slice(0, 1), ...shuffled(world.random, all.slice(1, -1))];
  }

  /** Configures one more node. Call it before the first round. */
  node(settings: Partial<Machine>): Machine {
    const machine = this.#unassigned.shift();
    if (!machine) throw new Error('the cell has too few nodes for this case');
    return this.cell.update(machine, settings);
  }

  /** Keeps all pods off the nodes that `node` has not returned. */
  closeOtherNodes(): void {
    for (const [i, machine] of this.#unassigned.entries())
      this.cell.update(machine, i % 2 ? { cordoned: true } : { taints: ['reserved'] });
  }

  /** Runs `act`, and requires every pod that fits to be bound. The first round starts the program. */
  async round(act?: () => unknown, faults: Script = []): Promise<void> {
    const { world, cell } = this;
    if (!world.replicas.get('replica-1')) world.replicas.start();
    await this.#rounds.begin(faults);
    await act?.();
    await this.#rounds.end(completeness, () => problemOf(world, cell));
  }

  /** Keeps a round's faults active for a program that retries slowly. */
  async untilScheduled(): Promise<void> {
    const timeoutMs = 120_000;
    await this.world.until(() => !problemOf(this.world, this.cell), timeoutMs);
  }

  /** With a grace period, a bound pod stays Terminating until it is deleted again. */
  async deletePod(name: string, gracePeriodSeconds = 0): Promise<void> {
    await this.world.client.delete(pods, { name, namespace: 'default' }, { gracePeriodSeconds });
  }

  async setPhase(name: string, phase: string): Promise<void> {
    const kubelet = this.world.clientFor('kubelet');
    const patch = { body: { status: { phase } }, contentType: 'application/merge-patch+json' };
    await kubelet.request('PATCH', kubelet.path(pods, 'default', name, 'status'), patch);
  }

  /** Binds a pod as another scheduler. */
  async bind(name: string, node: Machine, namespace = 'default'): Promise<void> {
    const scheduler = this.world.clientFor('scheduler');
    const body = { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target: { name: node.name } };
    await scheduler.request('POST', scheduler.path(pods, namespace, name, 'binding'), { body });
  }
}
