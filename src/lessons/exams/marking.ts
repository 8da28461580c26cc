// Marks exam tasks by the current state of the cluster and of the home directory.

import { type Clock, sleep } from '../../base/env/clock.ts';
import { elapsedSince, type Instant, instantOf } from '../../base/lib/async/date-steps.ts';
import { awaitsSlowStart, elapsedWithoutSlowStart, slowStartDelay } from '../../kubernetes/api/emulation.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { type Check, isReady, isUndecided, lookAt, undecided } from '../check.ts';
import { runChecks } from '../checks/evaluate.ts';
import type { ExamHost } from './set-up.ts';
import type { ExamTask } from './task.ts';

export interface Mark {
  id: string;
  /** Inline Markdown. */
  title: string;
  points: number;
  passed: boolean;
  /** What a failed check found. */
  found: string;
}

/** In ms. */
const requestTimeout = 20_000;
const pollInterval = 1500;
const startupTime = 45_000;

/** Marking gives up waiting for a stable state after this many quiet periods. */
const maxQuietPeriods = 5;

/** Whether a container has only just started, so that its pod may still become ready. */
const isStarting = (pod: Pod, now: Instant): boolean =>
  awaitsSlowStart(pod, now) ||
  (pod.status?.containerStatuses ?? []).some(({ ready, state }) => {
    const started = Date.parse(state?.running?.startedAt ?? '');
    return !ready && elapsedWithoutSlowStart([pod], started, now) < startupTime;
  });

/** Whether a pod is terminating, or was created or scheduled just now and has not started. Older pending pods are stuck. */
function isInTransition({ metadata, status }: Pod, now: Instant): boolean {
  const isRecent = (timestamp: string) => elapsedSince(Date.parse(timestamp), now) < startupTime;
  if (metadata.deletionTimestamp) return isRecent(metadata.deletionTimestamp);
  return status?.phase === 'Pending' && isRecent(status.startTime ?? metadata.creationTimestamp ?? '');
}

function withTimeout<T>(timer: Clock, work: Promise<T>, otherwise: T): Promise<T> {
  return new Promise((resolve, reject) => {
    const settled = work.then(resolve, reject);
    const cancelTimer = timer.after(requestTimeout, () => resolve(otherwise));
    settled.finally(cancelTimer);
  });
}

export async function markTask(
  { criteria, values }: Pick<ExamTask, 'criteria' | 'values'>,
  { cluster, home, timer }: Pick<ExamHost, 'cluster' | 'home' | 'timer'>,
): Promise<Mark[]> {
  const file = async (name: string) => {
    const content = await home.read(name.replace(/^~\//, ''));
    return content && new TextDecoder().decode(content);
  };
  const limited =
    (check: Check): Check =>
    (context) =>
      withTimeout(timer, check(context), undecided('the check got no response from the cluster'));
  const checks = Object.fromEntries(criteria.map(({ id, check }) => [id, limited(check)]));
  const verdicts = await runChecks(checks, { ...lookAt(cluster), values, file });
  return criteria.map(({ id, title, points }) => {
    const verdict = verdicts[id] ?? '';
    return { id, title, points, passed: verdict === true, found: verdict === true ? '' : verdict };
  });
}

/**
 * Marks the tasks once their marks and the pods' readiness have not changed for `quiet` ms and no pod is starting or
 * terminating, or after five times as long, not counting slow starts. Resumes a paused cluster.
 * For the first `grace` ms, in which the cluster recovers from a repair, it accepts only full marks.
 * Throws if the API server is down, rather than failing every check, unless the task was to set it up.
 */
export async function markPaper(
  tasks: readonly ExamTask[],
  host: Pick<ExamHost, 'cluster' | 'home' | 'timer'>,
  quiet: number,
  grace = 0,
): Promise<Mark[][]> {
  const { cluster, timer } = host;
  const listPods = () => lookAt(cluster).list<Pod>('/api/v1/pods');
  /** The pods, or undefined if the API server is down. On bare machines, a missing API server means no pods. */
  const poll = () =>
    withTimeout(
      timer,
      listPods().catch(() => (cluster.config.kubeadm?.bare ? [] : undefined)),
      undefined,
    );
  const recovered = timer.now() + grace;
  const deadline = recovered + maxQuietPeriods * quiet;
  const began = cluster.clock.now();
  let extension = 0;
  let last = { state: '', since: timer.now() };
  for (; ; await sleep(timer, pollInterval)) {
    if (cluster.conductor.state.paused) cluster.conductor.resume();
    const isServerUp = (await poll()) !== undefined;
    const marks = isServerUp ? await Promise.all(tasks.map((task) => markTask(task, host))) : undefined;
    // Poll again, because an outage during the checks invalidates them.
    const pods = marks && (await poll());
    const now = instantOf(cluster.clock);
    extension = Math.max(extension, slowStartDelay(pods ?? [], began, now));
    const isLate = timer.now() > deadline + extension;
    if (!marks || pods === undefined) {
      if (isLate) throw new Error('The API server is not responding, so the tasks cannot be marked.');
      last = { state: '', since: timer.now() };
      continue;
    }
    const passed = marks.flat().map((mark) => mark.passed);
    const state = `${pods.map(isReady)} ${passed}`;
    const isBusy =
      timer.now() < recovered ||
      marks.flat().some(({ found }) => isUndecided(found)) ||
      pods.some((pod) => isStarting(pod, now) || isInTransition(pod, now)) ||
      cluster.processes().some((process) => process.state === 'starting');
    if (state !== last.state || isBusy) last = { state, since: timer.now() };
    if (isLate || passed.every(Boolean) || timer.now() - last.since >= quiet) return marks;
  }
}
