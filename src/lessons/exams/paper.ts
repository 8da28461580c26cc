// Draws a paper from a bank of tasks. Tasks are ranked by a hash of the seed and their ID, so a new task changes only
// the papers in which it ranks high.

import { randomInt } from '../../base/env/random.ts';
import { type ClusterConfig, kubeadmConfig } from '../../cluster/config/config.ts';
import { lessonClusters } from '../runner/own-cluster.ts';
import { curricula, type ExamName } from './curricula.ts';
import { faultOf, isClusterFault, isNodeFault } from './faults.ts';
import { importedTasks, isPractice, type PaperId } from './paper-id.ts';
import { chooseValues, createTask, type ExamTask, randomFor } from './task.ts';
import type { TaskTemplate } from './template.ts';

export interface PaperTask extends ExamTask {
  domain: string;
  /** Its share of the score. The weights of a paper add up to 100. */
  weight: number;
}

const paperSize = 16;
/** The duration of a full paper, in minutes. */
const paperTime = 120;
const roundingMinutes = 5;

/** None contains another, so names that are derived from them cannot collide. */
const namespaces = `amber aspen basalt birch cedar cobalt coral cypress dahlia delta ember falcon fjord garnet glacier
  harbor hazel heron indigo jasper juniper kestrel lagoon larch lotus lynx maple meadow mesa nebula nickel ocelot olive
  onyx orchid osprey otter pebble pluto poplar quartz raven saffron sequoia sierra spruce summit talon topaz tundra umber
  velvet walnut willow yarrow zephyr`.split(/\s+/);

function namespaceFor(id: string, seed: string, taken: readonly string[]): string {
  const first = randomInt(randomFor(seed, id, 'ns'), namespaces.length);
  return [...namespaces.slice(first), ...namespaces].find((name) => !taken.includes(name)) ?? '';
}

const ranked = (templates: readonly TaskTemplate[], ...topic: string[]) =>
  templates
    .map((template) => ({ template, rank: randomFor(...topic, template.id).next() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ template }) => template);

/**
 * Draws the exam's faults, then gives each place to the domain that is furthest below its weight and has a task left
 * (the Sainte-Laguë method). Any other task that reserves the cluster can only be practised alone.
 */
export function drawTasks(bank: readonly TaskTemplate[], exam: ExamName, seed: string): TaskTemplate[] {
  const candidates = ranked(bank, seed, exam).filter(({ domains }) => domains[exam]);
  const drawn = [candidates.find(isClusterFault), candidates.find(isNodeFault)].filter((fault) => fault !== undefined);
  const priority = ({ domains }: TaskTemplate) => {
    const domain = domains[exam];
    const weight = curricula[exam].domains[domain ?? '']?.weight ?? 0;
    const places = drawn.filter((each) => each.domains[exam] === domain).length;
    return weight / (2 * places + 1);
  };

  let left = candidates.filter((each) => !faultOf(each) && !each.reserves.includes('cluster'));
  while (drawn.length < paperSize && left.length > 0) {
    const next = left.reduce((best, each) => (priority(each) > priority(best) ? each : best));
    drawn.push(next);
    left = left.filter((each) => each !== next && !each.reserves.some((name) => next.reserves.includes(name)));
  }

  const ordered = ranked(drawn, seed, 'order');
  // The candidate must see the fault that affects all tasks first.
  return [...ordered.filter(isClusterFault), ...ordered.filter((each) => !isClusterFault(each))];
}

/** Leaves out the tasks that need Linux nodes. In a paper, such a fault is replaced by one that does not. */
export function forHollowNodes(drawn: readonly TaskTemplate[], bank: readonly TaskTemplate[]): TaskTemplate[] {
  const isPaper = drawn.length > 1;
  const substitute = bank.find((each) => isClusterFault(each) && !each.linux);
  const tasks: TaskTemplate[] = [];
  for (const task of drawn) {
    if (!task.linux) tasks.push(task);
    else if (isPaper && substitute && isClusterFault(task)) tasks.push(substitute);
  }
  return tasks;
}

/** The node fault gets a third worker if another task needs the second. */
export function extraWorkerFor(templates: readonly TaskTemplate[]): string | undefined {
  if (!templates.some(isNodeFault)) return undefined;
  const isSecondReserved = templates.some((each) => !isNodeFault(each) && each.reserves.includes('node2'));
  return isSecondReserved ? 'node03' : undefined;
}

export function clusterFor(exam: ExamName, templates: readonly TaskTemplate[]): ClusterConfig {
  if (templates[0]?.cluster) return templates[0].cluster;
  if (extraWorkerFor(templates)) return kubeadmConfig({ workers: 3 });
  return lessonClusters[curricula[exam].cluster]();
}

/** Varies and weights the tasks. A domain's weight is divided among its tasks by their minutes. */
export function createPaper(templates: readonly TaskTemplate[], exam: ExamName, seed: string): PaperTask[] {
  const domainOf = ({ domains }: TaskTemplate) => domains[exam] ?? '';
  const weightOf = (domain: string) => curricula[exam].domains[domain]?.weight ?? 0;
  const minutesOf = ({ minutes }: TaskTemplate) => Math.max(minutes, 1);
  const total = [...new Set(templates.map(domainOf))].reduce((sum, domain) => sum + weightOf(domain), 0);
  const taken: string[] = [];
  return templates.map((template) => {
    const domain = domainOf(template);
    const inDomain = templates.filter((each) => domainOf(each) === domain);
    const minutes = inDomain.reduce((sum, each) => sum + minutesOf(each), 0);
    const namespace = namespaceFor(template.id, seed, taken);
    taken.push(namespace);
    const values = chooseValues(template, seed);
    const extraWorker = extraWorkerFor(templates);
    if (extraWorker && isNodeFault(template)) values['node2'] = extraWorker;
    return {
      ...createTask(template, exam, namespace, values),
      domain,
      weight: (100 * weightOf(domain) * minutesOf(template)) / (total * minutes),
    };
  });
}

/** The tasks that an ID names. `bank` holds the bundled and the imported ones. Throws if there are none. */
export function selectTasks(bank: readonly TaskTemplate[], id: PaperId): TaskTemplate[] {
  const { exam, seed, selection } = id;
  const wantsImported = selection.startsWith(importedTasks);
  const source = bank.filter((each) => each.id.startsWith(importedTasks) === wantsImported);
  const tasks = isPractice(id)
    ? source.filter((each) => each.id === selection && each.domains[exam])
    : drawTasks(source, exam, seed);
  if (tasks.length > 0) return tasks;
  const advice = wantsImported ? ' Import the tasks under Learn first.' : '';
  const missing = isPractice(id) ? `task ${selection}` : 'task';
  throw new Error(`There is no ${curricula[exam].title} ${missing}.${advice}`);
}

/** A shorter paper gets proportionally less time, rounded up to five minutes. */
export const minutesFor = (tasks: number): number =>
  Math.ceil((paperTime * tasks) / paperSize / roundingMinutes) * roundingMinutes;
