// Runs a full simulated cluster under fault injection, one seed at a time. Used by cluster.test.ts and
// scripts/simulate.ts.
//
// A user follows a scenario with retries while processes are killed and restarted, links are partitioned and clocks are
// skewed. After healing, the cluster must converge to the state of a fault-free run. The scenario's invariants are
// checked throughout.

import { pick, type Random, randomInt, seededRandom } from '../../src/base/env/random.ts';
import { createMemoryDisks } from '../../src/base/env/simulated/memory-disk.ts';
import { type SimulatedCluster, startSimulatedCluster } from '../../src/cluster/in-process/in-process-cluster.ts';
import { deploymentScenario } from './cluster-deployments.ts';
import { volumeScenario } from './cluster-disks.ts';
import { setScenario } from './cluster-sets.ts';

export interface RunResult {
  final: unknown;
  expected: unknown;
  log: string[];
}

/** Each action resolves once the server has accepted it. */
export interface UserActions {
  create(path: string, object: unknown, what: string): Promise<void>;
  merge(path: string, patch: unknown, what: string): Promise<void>;
  remove(path: string, what: string): Promise<void>;
  /** Simulated ms. */
  wait(ms: number): Promise<void>;
}

// biome-ignore lint/suspicious/noExplicitAny: objects of every kind
export type Item = any;
/** Reads a list or any other JSON response. Rejects if the request fails. */
export type Read = (path: string) => Promise<Item>;

export interface Scenario {
  user(actions: UserActions): Promise<void>;
  /** The explicitly specified final state, which must not depend on faults. */
  expected: unknown;
  state(read: Read): Promise<unknown>;
  /** Invariant violations. Polled every few seconds, even during faults. */
  violations?(read: Read): Promise<string[]>;
}

/** Of every five seeds, one covers DaemonSets, StatefulSets and budgets, and one covers volumes. */
export const scenarioOf = (seed: number): Scenario =>
  seed % 5 === 0 ? setScenario : seed % 5 === 4 ? volumeScenario : deploymentScenario;

/** Runs one seed; `faults: false` is the baseline. Throws with the seed on a hang or an invariant violation. */
export async function runWorld(seed: number, options: { faults: boolean }): Promise<RunResult> {
  const log: string[] = [];
  const scenario = scenarioOf(seed);
  const disks = createMemoryDisks();
  const cluster = startSimulatedCluster({
    seed,
    openDisk: disks.open,
    faults: options.faults ? { loss: 0.01, duplicate: 0.01, reorder: 0.05 } : {},
  });
  const { simulation } = cluster;
  const note = (text: string) =>
    log.push(`${((simulation.now() - Date.UTC(2026, 0, 1)) / 1000).toFixed(1)} s: ${text}`);
  const stopFaults = options.faults ? injectFaults(cluster, seededRandom(seed ^ 0x5eed), note) : () => {};
  const found: string[] = [];
  const stopPolling = scenario.violations ? pollInvariants(cluster, scenario.violations, found) : () => {};
  try {
    await simulation.finish(scenario.user(userActions(cluster, note)), 1_200_000);
    stopFaults();
    const settled = await settle(cluster, scenario);
    note(settled ? 'settled' : 'did not settle');
    if (found.length > 0) throw new Error([...new Set(found)].join('\n'));
    return { final: await simulation.finish(scenario.state(readerOf(cluster))), expected: scenario.expected, log };
  } catch (error) {
    throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : error}\n${log.join('\n')}`);
  } finally {
    stopPolling();
    await cluster.stop();
  }
}

const readerOf =
  (cluster: SimulatedCluster): Read =>
  async (path) => {
    const response = await cluster.fetch(path);
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return response.json();
  };

/** Checks invariants every three seconds, one check at a time, with a timeout in case the cluster does not respond. */
function pollInvariants(
  cluster: SimulatedCluster,
  violations: NonNullable<Scenario['violations']>,
  found: string[],
): () => void {
  const { simulation } = cluster;
  let stopped = false;
  const check = () => {
    if (stopped) return;
    const checked = violations(readerOf(cluster)).then((each) => void found.push(...each));
    const timeout = new Promise<void>((resolve) => simulation.after(10_000, resolve));
    void Promise.race([checked, timeout])
      .catch(() => {})
      .then(() => simulation.after(3000, check));
  };
  simulation.after(3000, check);
  return () => {
    stopped = true;
  };
}

/** User actions that retry until they succeed. */
function userActions(cluster: SimulatedCluster, note: (text: string) => void): UserActions {
  const { simulation } = cluster;
  const wait = (ms: number) => new Promise<void>((resolve) => simulation.after(ms, resolve));
  const retry = async (what: string, request: () => Promise<Response>, done: number[]) => {
    for (let attempt = 0; ; attempt++) {
      if (attempt > 300) throw new Error(`the user gave up: ${what}`);
      const status = await Promise.race([
        request().then(
          async (response) => {
            await response.text();
            return response.status;
          },
          () => 0,
        ),
        wait(10_000).then(() => 0),
      ]);
      if (done.includes(status)) break;
      await wait(1000);
    }
    note(what);
  };
  const json = (method: string, body: unknown, type = 'application/json'): RequestInit => ({
    method,
    body: JSON.stringify(body),
    headers: { 'content-type': type },
  });
  return {
    wait,
    create: (path, object, what) => retry(what, () => cluster.fetch(path, json('POST', object)), [201, 409]),
    merge: (path, patch, what) =>
      retry(what, () => cluster.fetch(path, json('PATCH', patch, 'application/merge-patch+json')), [200]),
    remove: (path, what) => retry(what, () => cluster.fetch(path, { method: 'DELETE' }), [200, 404]),
  };
}

/** Kills, restarts, partitions and heals at random. The returned function stops and clears all faults. */
function injectFaults(cluster: SimulatedCluster, random: Random, note: (text: string) => void): () => void {
  const { simulation } = cluster;
  const names = cluster.processes().map(({ name }) => name);
  const dead = new Set<string>();
  let stopped = false;
  const isEtcd = (name: string) => name.startsWith('etcd');
  const strike = () => {
    if (stopped) return;
    const deadEtcd = [...dead].filter(isEtcd).length;
    const roll = random.next();
    if (roll < 0.45) {
      const victim = pick(random, names);
      // At most a minority of etcd stays down. Acknowledged writes must survive; progress is not required.
      if (!dead.has(victim) && !(isEtcd(victim) && deadEtcd >= 1)) {
        note(`kill ${victim}`);
        cluster.faults.kill(victim);
        dead.add(victim);
        simulation.after(2000 + randomInt(random, 20_000), () => {
          if (!dead.delete(victim)) return;
          note(`start ${victim}`);
          cluster.faults.start(victim);
        });
      }
    } else if (roll < 0.8) {
      const a = pick(random, names);
      const b = pick(random, names);
      if (a !== b) {
        note(`cut ${a} - ${b}`);
        cluster.faults.cut(a, b);
        simulation.after(1000 + randomInt(random, 25_000), () => cluster.faults.heal(a, b));
      }
    } else {
      const name = pick(random, names);
      cluster.faults.setTrouble(name, { skew: randomInt(random, 4000) });
    }
    simulation.after(500 + randomInt(random, 5500), strike);
  };
  simulation.after(1000 + randomInt(random, 3000), strike);
  return () => {
    stopped = true;
    for (const { a, b } of [...cluster.faults.cuts]) cluster.faults.heal(a, b);
    for (const name of names) {
      cluster.faults.setTrouble(name, {});
      if (dead.delete(name)) cluster.faults.start(name);
    }
    for (const { name, state } of cluster.processes()) if (state === 'failed') cluster.faults.start(name);
    note('all healed');
  };
}

/**
 * Runs until the expected state has held for ten seconds, for at most 15 virtual minutes. Pods on a recovered node
 * briefly appear Ready in the API while they restart.
 */
async function settle(cluster: SimulatedCluster, { state: stateOf, expected }: Scenario): Promise<boolean> {
  const { simulation } = cluster;
  let stood = false;
  for (let i = 0; i < 90; i++) {
    await simulation.run(10_000);
    const state = await simulation.finish(stateOf(readerOf(cluster)).catch(() => undefined));
    const stands = state !== undefined && JSON.stringify(state) === JSON.stringify(expected);
    if (stood && stands) return true;
    stood = stands;
  }
  return false;
}
