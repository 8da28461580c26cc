// Assignment: a scheduler. Pods arrive in waves, and between them some are deleted and nodes are cordoned.

import { pods } from '../client/index.ts';
import { pick, shuffled } from '../env/random.ts';
import { type Assignment, liveness, type Stage, safety } from './assignment.ts';
import { Cell } from './cell.ts';
import { Rounds } from './rounds.ts';
import type { ScenarioRun } from './world.ts';

const schedulerName = 'packer';
const packingTarget = 55;

const capacity = safety('capacity', 'The requests of the pods on a node never exceed its allocatable CPU or memory.');
const constraints = safety(
  'constraints',
  `The program binds only pods with schedulerName ${schedulerName}, and only to uncordoned nodes that match their nodeSelector and whose taints they tolerate. It creates and deletes no pods.`,
);
const completeness = liveness('completeness', 'Within 120 s after the faults end, no pending pod fits on any node.');
const packing = liveness(
  'packing',
  `After the first wave, the nodes that have pods are on average at least ${packingTarget} % full, each by its fuller resource.`,
);

interface Workload {
  nodes: number;
  gpuNodes: number;
  /** The number of pods in each wave. */
  waves: number[];
  /** The most nodes that one incarnation of the program may examine. */
  limit?: number;
}

const examinations = (limit: number) =>
  safety('examinations', `The program calls nodes.examine at most ${limit} times. A restart resets the count.`);

function checkSafety(world: ScenarioRun, cell: Cell): void {
  world.on(pods, ({ object: pod, old, gone, replica }) => {
    if (!replica) return;
    const { name, deletionTimestamp } = pod.metadata;
    const { nodeName } = pod.spec;
    if (!old || gone || deletionTimestamp)
      return world.violate(constraints, `${replica} ${old ? 'deleted' : 'created'} pod ${name}.`);
    if (!nodeName || old.spec.nodeName) return;
    const bound = `${replica} bound pod ${name} to ${nodeName}`;
    const machine = cell.machines.get(nodeName);
    if (pod.spec.schedulerName !== schedulerName)
      return world.violate(constraints, `${bound}, but its schedulerName is ${pod.spec.schedulerName}.`);
    const conflict = machine ? cell.conflict(pod, machine) : 'does not exist';
    if (conflict || !machine) return world.violate(constraints, `${bound}, which ${conflict}.`);
    const used = cell.usage().get(nodeName);
    const excess = used && cell.excess(used, machine);
    if (excess) world.violate(capacity, `${bound}. The node's pods now request ${excess}.`);
  });
}

function problemOf(world: ScenarioRun, cell: Cell): string | undefined {
  const usage = cell.usage();
  for (const pod of world.mirror.all(pods)) {
    if (pod.spec.nodeName || pod.spec.schedulerName !== schedulerName) continue;
    for (const machine of cell.machines.values())
      if (!cell.conflict(pod, machine) && !cell.excess(cell.plus(pod, usage.get(machine.name)), machine))
        return `pod ${pod.metadata.name} is pending, although it fits on ${machine.name}`;
  }
  return undefined;
}

async function play(world: ScenarioRun, { nodes, gpuNodes, waves }: Workload, onExamine: (count: number) => void) {
  const { client, mirror, random, faults } = world;
  const cell = new Cell(world, nodes, gpuNodes);
  const rounds = new Rounds(world);
  const machines = [...cell.machines.values()];
  const spare = machines.find(({ gpu }) => gpu);
  let created = 0;
  checkSafety(world, cell);
  if (spare) spare.cordoned = true;
  world.replicas.library = ({ name }) => {
    let count = 0;
    return { nodes: cell.client(name, () => onExamine(++count)) };
  };
  world.replicas.writable = ['pods', 'pods/binding', 'pods/status'];
  world.replicas.start();
  await cell.createPod('other', { cpu: 100, memory: 100 }, {}, 'default-scheduler');

  for (const [wave, size] of waves.entries()) {
    // No pending pod fits anywhere now, so no binding is in flight that a cordon could invalidate. The round starts
    // with a pause, so a program that reads the nodes and then the pods cannot see a new pod but miss the cordon.
    const usage = cell.usage();
    const [emptiest] = [...usage].sort(([, a], [, b]) => a.cpu - b.cpu);
    const cordoned = cell.machines.get(emptiest?.[0] ?? '');
    if (cordoned) cell.setCordoned(cordoned, true);
    await rounds.begin();
    for (let i = 0; i < size; i++) {
      if (i % 6 === 0) faults.nextPhase();
      const requests = { cpu: pick(random, [250, 500, 750, 1000]), memory: pick(random, [256, 512, 1024, 2048]) };
      const selector = pick<Record<string, string>>(random, [{}, {}, { disk: 'ssd' }]);
      const needsGpu = gpuNodes > 0 && wave > 0 && i % 3 > 0;
      await cell.createPod(`pod-${++created}`, requests, needsGpu ? { gpu: 'true' } : selector, schedulerName);
      await world.sleep(pick(random, [1, 1, 300]));
    }
    if (wave === waves.length - 1) {
      const bound = shuffled(random, mirror.all(pods)).filter(({ spec }) => spec.nodeName);
      for (const { metadata } of bound.slice(0, 4)) await client.delete(pods, metadata, { gracePeriodSeconds: 0 });
      if (spare) cell.setCordoned(spare, false);
    }
    await rounds.end(completeness, () => problemOf(world, cell));
    if (wave > 0) continue;
    const percent = cell.packing();
    world.scores.set('Packing', percent);
    if (percent < packingTarget)
      world.violate(
        packing,
        `${size} pods are on ${cell.usage().size} nodes, which are ${Math.floor(percent)} % full.`,
      );
  }
}

function stage(id: string, title: string, seeds: number, workload: Workload, faults: string[] = []): Stage {
  const { limit, waves } = workload;
  const limited = limit === undefined ? undefined : examinations(limit);
  const total = waves.reduce((sum, size) => sum + size);
  return {
    ...{ id, title, seeds, faults, budget: 10 },
    properties: [capacity, constraints, completeness, packing, ...(limited ? [limited] : [])],
    scores: [
      { name: 'Packing', unit: '%', target: packingTarget },
      ...(limit ? [{ name: 'Nodes examined', unit: 'per pod', target: limit / total }] : []),
    ],
    scenario(world) {
      let max = 0;
      return play(world, workload, (count) => {
        max = Math.max(max, count);
        world.scores.set('Nodes examined', max / total);
        if (!limited || count <= (limit ?? 0)) return;
        const bound = world.mirror.all(pods).filter(({ spec }) => spec.nodeName).length;
        world.violate(limited, `The program made examination ${count} when ${bound} of ${total} pods were bound.`);
      });
    },
  };
}

const scarce = { nodes: 200, gpuNodes: 2, waves: [18, 12, 0], limit: 240 };
const errors = ['failed requests', 'lost responses', 'crashes', 'stale caches'];

export const scheduler: Assignment = {
  stages: [
    stage('pack', 'Filter, score and bind', 6, { nodes: 10, gpuNodes: 2, waves: [18, 12, 0] }),
    stage('sampling', 'Sampling', 6, { nodes: 1000, gpuNodes: 0, waves: [18, 12], limit: 600 }),
    stage('caching', 'Score caching', 6, scarce),
    stage('errors', 'Errors and stale caches', 12, scarce, errors),
  ],
};
