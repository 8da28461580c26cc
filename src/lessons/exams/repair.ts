// Repairs the faults that a candidate did not fix, so that they cost no other task its marks.
//
// Invariant: a task's marks are stored before its repair begins and never change, so a repair earns no points.

import { since } from '../../base/lib/async/date-steps.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { connectNode } from '../../cluster/node-client.ts';
import { isUndecided } from '../check.ts';
import { enableLessonAddons } from '../runner/lifecycle.ts';
import { type Fault, faultOf, faults } from './faults.ts';
import { type Mark, markPaper, markTask } from './marking.ts';
import { isMark } from './result.ts';
import type { ExamHost } from './set-up.ts';
import type { ExamTask } from './task.ts';

export interface Repair {
  marks: Mark[];
  /** The cluster time by which workloads should have recovered. Missing until the repair has succeeded. */
  recoversAt?: number;
}

/** Repairs by task ID. It must survive a reload. */
export interface RepairStore {
  get(id: string): Repair | undefined;
  set(id: string, repair: Repair): unknown;
}

export const isRepair = (stored: unknown): stored is Repair =>
  isObject(stored) &&
  Array.isArray(stored['marks']) &&
  stored['marks'].every(isMark) &&
  Number.isFinite(stored['recoversAt'] ?? 0);

/** In ms. After a control-plane outage, Leases have to expire and kubelets retry their watches with backoff. */
const recoveryTime: Record<Fault, number> = { 'control-plane': 75_000, node: 20_000, dns: 20_000 };
const bootTimeout = 180_000;

async function restoreNode({ cluster, timer, rest }: ExamHost, { values }: ExamTask): Promise<void> {
  const node = connectNode(cluster, values['node2'] ?? '');
  for (const { a, b } of [...cluster.faults.cuts]) if ([a, b].includes(node.name)) cluster.faults.heal(a, b);
  if (cluster.faults.troubles?.has(node.name)) cluster.faults.setTrouble(node.name, {});
  if (node.unreachable()) cluster.faults.start(node.name);
  const deadline = timer.now() + bootTimeout;
  while (node.unreachable() && timer.now() < deadline) await rest();
  const response = await node.fetch('/units/restore', { method: 'POST' });
  const text = await response.text();
  if (!response.ok) throw new Error(`${node.name} could not be restored: ${text}`);
}

/** Deletes the CoreDNS objects first, because the add-on manager recreates missing objects but does not undo edits. */
async function reinstallDns(host: ExamHost): Promise<void> {
  for (const path of [
    '/apis/apps/v1/namespaces/kube-system/deployments/coredns',
    '/api/v1/namespaces/kube-system/configmaps/coredns',
    '/api/v1/namespaces/kube-system/services/kube-dns',
  ]) {
    const response = await host.cluster.fetch(path, { method: 'DELETE' });
    await response.body?.cancel();
    if (!response.ok && response.status !== 404)
      throw new Error(`The API server returned ${response.status} for ${path}.`);
  }
  await enableLessonAddons({ addons: ['coredns'] }, host);
}

/** Each resets the whole component, which also undoes a failed attempt to fix it. */
const restore: Record<Fault, (host: ExamHost, task: ExamTask) => Promise<void> | undefined> = {
  'control-plane': ({ cluster }) => cluster.restoreControlPlane?.(),
  node: restoreNode,
  dns: reinstallDns,
};

/** "Mark again" cannot decide a criterion after the repair. */
const asFinal = (mark: Mark): Mark =>
  isUndecided(mark.found) ? { ...mark, found: 'The check got no result before the cluster was repaired.' } : mark;

/** Stores a fault task's marks as they stand, unless they are stored already, and repairs its fault. */
export async function giveUp(task: ExamTask, host: ExamHost, store: RepairStore): Promise<void> {
  const { id } = task.template;
  const fault = faultOf(task.template);
  if (!fault) throw new Error(`The task ${id} has no fault to repair.`);
  if (host.cluster.conductor.state.paused) host.cluster.conductor.resume();
  const marks = store.get(id)?.marks ?? (await markTask(task, host)).map(asFinal);
  await store.set(id, { marks });
  await restore[fault](host, task);
  await store.set(id, { marks, recoversAt: host.cluster.clock.now() + recoveryTime[fault] });
}

/** Like `markPaper`, but first marks each fault task and repairs those that are not solved. */
export async function markWithRepairs(
  tasks: readonly ExamTask[],
  host: ExamHost,
  quiet: number,
  store: RepairStore,
): Promise<Mark[][]> {
  const repairOf = ({ template }: ExamTask) => store.get(template.id);
  const remainingRecoveryTime = (task: ExamTask) => {
    const fault = faultOf(task.template);
    const duration = fault ? recoveryTime[fault] : 0;
    const repairedAt = (repairOf(task)?.recoversAt ?? 0) - duration;
    return duration - since(host.cluster.clock, repairedAt);
  };
  const mark = (some: readonly ExamTask[]) => {
    const longestRemaining = Math.max(0, ...tasks.map(remainingRecoveryTime));
    const grace = Math.min(longestRemaining, recoveryTime['control-plane']);
    return markPaper(some, host, quiet, grace);
  };
  for (const fault of faults) {
    const task = tasks.find(({ template }) => faultOf(template) === fault);
    if (!task || repairOf(task)?.recoversAt) continue;
    if (!repairOf(task)) {
      const [marks = []] = await mark([task]).catch(async (error) => {
        // Marking fails if the API server is down. Only the control-plane task is to blame for that.
        if (fault !== 'control-plane') throw error;
        return [await markTask(task, host)];
      });
      if (marks.every(({ passed, found }) => passed || isUndecided(found))) continue;
      await store.set(task.template.id, { marks: marks.map(asFinal) });
    }
    // A failed repair must not withhold the result. It shows in the store, as a missing `recoversAt`.
    await giveUp(task, host, store).catch(() => {});
  }
  const open = tasks.filter((task) => !repairOf(task));
  const marks = await mark(open);
  return tasks.map((task) => repairOf(task)?.marks ?? marks[open.indexOf(task)] ?? []);
}
