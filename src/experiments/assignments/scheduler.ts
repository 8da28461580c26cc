// Assignment: a scheduler. The seeds of a stage cycle through its cases, so a run plays each one from any first seed.

import { pods } from '../../kubernetes/client/index.ts';
import { type Assignment, type Stage, safety } from './assignment.ts';
import { Cell } from './cell.ts';
import { delayResponses } from './fault-policy.ts';
import {
  capacity,
  checkSafety,
  completeness,
  constraints,
  packing,
  packingTarget,
  pendingPods,
} from './scheduling/checker.ts';
import { type Case, Driver } from './scheduling/driver.ts';
import { backlog, exactFit, nodeChanges, sameNames, selectorsAndTaints } from './scheduling/filter-cases.ts';
import { reservationCases } from './scheduling/reservation-cases.ts';
import { cordonDuringResponse } from './scheduling/slow-responses.ts';
import { gpuWaves, plainWaves, podCount, waveWith } from './scheduling/waves.ts';

interface Plan {
  nodes: number;
  /** The most nodes that one incarnation of the program may examine. */
  limit?: number;
  /** The cases that run on `nodes` nodes, within the limit. */
  large: Case[];
  /** Further cases that run on a few nodes, without a limit. */
  small?: Case[];
  faults?: string[];
}

const fewNodes = 8;

function stage(id: string, title: string, { nodes, limit, large, small = [], faults = [] }: Plan): Stage {
  const cases = [...large, selectorsAndTaints, exactFit, backlog, nodeChanges, ...small, sameNames];
  const examinations = safety(
    'examinations',
    `On ${nodes} nodes, the program calls nodes.examine at most ${limit} times. A restart resets the count.`,
  );
  return {
    id,
    title,
    faults,
    seeds: cases.length,
    budget: 10,
    properties: [capacity, constraints, completeness, packing, ...(limit ? [examinations] : [])],
    scores: [
      { name: 'Packing', unit: '%', target: packingTarget },
      ...(limit ? [{ name: 'Nodes examined', unit: 'per pod', target: limit / podCount }] : []),
    ],
    async scenario(world) {
      const index = world.caseIndex(cases.length);
      const isLarge = index < large.length;
      const cell = new Cell(world, isLarge ? nodes : fewNodes);
      let maxExamined = 0;
      const onExamine = (count: number) => {
        maxExamined = Math.max(maxExamined, count);
        if (!isLarge || !limit || count <= limit) return;
        const bound = world.mirror.all(pods).filter(({ spec }) => spec.nodeName).length;
        const message = `The program made examination ${count} when ${bound} pods were bound.`;
        world.violate(examinations, message, { object: pendingPods(world)[0], field: 'spec.nodeName' });
      };
      world.replicas.library = ({ name }) => {
        let count = 0;
        return { nodes: cell.client(name, () => onExamine(++count)) };
      };
      world.replicas.writable = ['pods', 'pods/binding', 'pods/status'];
      delayResponses(world);
      checkSafety(world, cell);
      const play = cases[index];
      await play?.(new Driver(world, cell));
      if (play === plainWaves || play === gpuWaves) world.scores.set('Nodes examined', maxExamined / podCount);
    },
  };
}

const scarce = { nodes: 200, limit: 240, large: [gpuWaves, gpuWaves, nodeChanges] };

export const scheduler: Assignment = {
  stages: [
    stage('pack', 'Filter, score and bind', { nodes: 20, large: [gpuWaves, plainWaves] }),
    stage('sampling', 'Sampling', { nodes: 1000, limit: 600, large: [plainWaves, plainWaves] }),
    stage('caching', 'Score caching', scarce),
    stage('errors', 'Errors and stale caches', {
      ...scarce,
      large: [...scarce.large, waveWith('lost responses'), waveWith('crashes')],
      small: [...reservationCases, cordonDuringResponse],
      faults: ['failed requests', 'lost responses', 'slow responses', 'crashes', 'stale caches'],
    }),
  ],
};
