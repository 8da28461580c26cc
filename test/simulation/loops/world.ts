// Runs the controllers under fault injection, one seed at a time: the real controller manager and API server, a faulty
// connection between them (faults.ts), and fakes for the rest.
//
// A scenario runs while requests fail and managers crash, lose their Lease or both act as leader. Its invariants must
// hold at every revision. Once the faults stop, the state must converge to the expected one and writes must cease.

import { isDeepStrictEqual } from 'node:util';
import { pick, randomInt, seededRandom } from '../../../src/base/env/random.ts';
import type { Simulation } from '../../../src/base/env/simulated/simulation.ts';
import { playNodes } from '../../../src/experiments/assignments/simulation/nodes.ts';
import {
  managerToken,
  type Server,
  startServer,
  url,
  withTrace,
} from '../../../src/experiments/assignments/simulation/server.ts';
import { type Incarnation, Wire } from '../../../src/experiments/assignments/simulation/wire.ts';
import { nodes } from '../../../src/kubernetes/client/index.ts';
import { startControllerManager } from '../../../src/kubernetes/controllers/index.ts';
import { RandomFaults } from './faults.ts';
import { type Scenario, type Stage, times } from './scenario.ts';
import { completions, daemons, disks, ordinals } from './scenarios-identities.ts';
import { budget, cascade, rollout } from './scenarios-replicas.ts';

export const scenarios = { rollout, budget, ordinals, daemons, completions, disks, cascade };

/** The garbage collector watches every kind, and costs as much as all other scenarios together. */
const rotation: Scenario[] = [
  ...times(5, () => [rollout, budget, ordinals, daemons, completions, disks]).flat(),
  cascade,
];
export const scenarioOf = (seed: number) => rotation[seed % rotation.length] as Scenario;

const faultPeriodMs = 90_000;
/** Longer than any backoff and the expectations timeout. */
const timeoutMs = 30 * 60_000;
const quietMs = 100_000;

function stageOf(
  simulation: Simulation,
  { client, mirror }: Server,
  splitBrain: boolean,
  violation: Stage['violation'],
  ended: AbortSignal,
): Stage {
  const random = seededRandom(simulation.seed ^ 0x570e);
  const pause = (ms: number) => new Promise<void>((resolve) => simulation.after(ms, resolve));
  const waiting = new Map<() => unknown, () => void>();
  mirror.onChange(() => {
    for (const [holds, resolve] of waiting) if (holds() && waiting.delete(holds)) resolve();
  });
  return {
    ...{ simulation, random, client, mirror, splitBrain, violation, pause, ended },
    wait: (most) => pause(most * random.next()),
    until: async (holds) => void (holds() || (await new Promise<void>((resolve) => waiting.set(holds, resolve)))),
    async addNode(name) {
      await client.create(nodes, { metadata: { name }, spec: {} });
      await client.patch(nodes, { name }, 'application/merge-patch+json', { spec: { taints: null } });
    },
  };
}

/** Runs a manager and restarts it some time after each crash. Returns a getter for the current incarnation. */
function runManager(
  stage: Stage,
  wire: Wire,
  name: string,
  controllers: string[],
  leaderElect: boolean,
): () => Incarnation {
  const { simulation } = stage;
  let incarnation: Incarnation;
  const start = () => {
    const die = () => {
      own.alive = false;
      simulation.kill(name);
      void stage.wait(5000).then(start);
    };
    const own: Incarnation = { name, alive: true, isLeaseBlocked: false, die };
    incarnation = own;
    const env = simulation.env(name);
    const network = {
      ...env.network,
      fetch: (input: unknown, init?: RequestInit) => wire.fetch(own, String(input), init),
    };
    const wired = Object.create(withTrace(env), { network: { value: network } });
    const onError = (where: string, error: unknown) => {
      // Injected TypeErrors mention the connection. Any other is a bug.
      if (error instanceof TypeError && !error.message.includes('connection'))
        stage.violation(`${where}: ${error.stack}`);
    };
    const running = startControllerManager(wired, {
      server: url,
      token: managerToken,
      controllers,
      leaderElect,
      detectMutation: true,
      onError,
    });
    // Listeners on a signal that never aborts would leak.
    stage.ended.addEventListener('abort', () => void running.then(({ stop }) => stop()));
  };
  start();
  return () => incarnation;
}

/** Runs one seed. Errors include the seed and the run's log. */
export async function runLoops(seed: number, { faults = true, story = scenarioOf(seed) } = {}): Promise<void> {
  const server = await startServer(seed);
  const { simulation } = server;
  const random = seededRandom(seed ^ 0x5eed);
  const began = simulation.now();
  const log: string[] = [];
  const note = (text: string) => log.push(`${((simulation.now() - began) / 1000).toFixed(3)} s: ${text}`);
  const broken: string[] = [];
  const leadership = faults ? pick(random, ['flapping', 'split', ...times(10, () => 'one')]) : 'one';
  const ended = new AbortController();
  const stage = stageOf(
    simulation,
    server,
    leadership === 'split',
    (text) => broken.push(text) && note(`BROKEN: ${text}`),
    ended.signal,
  );
  const { controllers, writes, user, succeeds = () => true, state, expected } = story(stage);
  server.mirror.onChange(({ object, old, gone }) => {
    if (object.kind !== 'Lease')
      note(`  ${gone ? 'gone' : old ? 'changed' : 'new'}: ${object.kind} ${object.metadata.name}`);
  });
  const faultPolicy = new RandomFaults(random, note);
  const wire = new Wire(simulation, random, server.handle, faultPolicy);
  if (faults) {
    const killAt = times(randomInt(random, 3), () => 1 + randomInt(random, writes));
    faultPolicy.chances = { write: pick(random, [0, 0.1, 0.3]), watch: pick(random, [0, 0.1, 0.3]), killAt };
  }
  try {
    playNodes(stage, { succeeds: (pod) => pod.spec.restartPolicy === 'Always' || succeeds(pod) });
    await Promise.all(['a', 'b'].map(stage.addNode));
    const names = leadership === 'one' ? ['manager'] : ['manager-1', 'manager-2'];
    const managers = names.map((name) => runManager(stage, wire, name, controllers, leadership === 'flapping'));
    if (leadership === 'flapping') void flap(stage, managers, note);
    simulation.after(faultPeriodMs, () => {
      faultPolicy.chances = undefined;
    });
    await simulation.finish(user(), timeoutMs);
    const stands = () => isDeepStrictEqual(JSON.parse(JSON.stringify(state())), expected);
    for (let written = -1; written !== faultPolicy.writes.length || !stands();) {
      if (simulation.now() - began > timeoutMs)
        throw new Error(
          stands() ? `it never rests: ${faultPolicy.writes.at(-1)}` : `it ends as ${JSON.stringify(state())}`,
        );
      written = faultPolicy.writes.length;
      await simulation.run(stands() ? quietMs : quietMs / 4);
    }
    if (faultPolicy.writes.length > 10 * writes && !stage.splitBrain)
      broken.push(`${faultPolicy.writes.length} writes, where ${writes} would do`);
    if (broken.length > 0) throw new Error(broken[0]);
  } catch (error) {
    const message = error instanceof Error ? error.message : error;
    throw new Error(`seed ${seed} (${story.name}, ${leadership}): ${message}\n${log.join('\n')}`);
  } finally {
    ended.abort();
    await server.stop();
  }
}

/** Blocks each manager's Lease writes in turn, long enough for the other to take over. */
async function flap(stage: Stage, managers: (() => Incarnation)[], note: (text: string) => void): Promise<void> {
  for (const manager of managers) {
    await stage.wait(5000);
    const incarnation = manager();
    note(`${incarnation.name} cannot reach its Lease`);
    incarnation.isLeaseBlocked = true;
    await stage.pause(22_000);
    incarnation.isLeaseBlocked = false;
  }
}
