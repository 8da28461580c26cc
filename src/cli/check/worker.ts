// The worker thread of `drydock check`.

import { parentPort } from 'node:worker_threads';
import { every } from '../../base/env/clock.ts';
import { dilateThisThread } from '../../base/env/dilation/single-thread.ts';
import { VirtualTimeoutError } from '../../base/env/simulated/simulation.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { LessonError, ScriptError } from '../../lessons/format/lesson-error.ts';
import { KubectlFailure } from '../../lessons/runner/lifecycle.ts';
import { loadImageOrigin } from '../course/image-names.ts';
import { describeUnreadyPods, listPods, onCluster, type Session } from './clusters.ts';
import type { Finding, Job, Message, Own, Position } from './job.ts';
import { linuxNeedOfPod } from './linux-needs.ts';
import { planTrials, type Trial } from './trials.ts';

const inspectionIntervalMs = 1000;

const pausedNote = 'the cluster is paused: writes wait for "step" or "resume", and timers for "resume"';

const send = (message: Message) => parentPort?.postMessage(message);

/** An error without a position is blamed on the manifest that it names, or else on the latest action. */
function locate(error: unknown, latest: Position, own: Own): Omit<Finding, 'severity' | 'notes'> {
  if (error instanceof LessonError)
    return { file: error.file, line: error.line, problem: error.problem, isAboutScript: error instanceof ScriptError };
  if (error instanceof Error && error.cause) return locate(error.cause, latest, own);
  if (error instanceof KubectlFailure) {
    const paths = ['start', 'solution', 'files'].map((folder) => `${folder}/${error.manifest}`);
    const file = paths.find((each) => own.files.has(each));
    if (file) return { file, line: 1, problem: error.output };
  }
  const problem =
    error instanceof VirtualTimeoutError ? 'still running after an hour of cluster time' : messageOf(error);
  return { ...latest, problem };
}

/** Resolves to whether it found no error. */
async function runTrial(trial: Trial, job: Job, inspectPods?: (session: Session) => Promise<void>): Promise<boolean> {
  let position: Position = { file: 'lesson.md', line: 1 };
  let isOptional = trial.isOptional ?? false;
  const notes = trial.note ? [trial.note] : [];
  const onAction = ({ file, line }: Position) => {
    position = { file, line };
    send({ position });
  };
  const onSolved = () => {
    isOptional = true;
    onAction({ file: 'solution/steps.txt', line: 1 });
  };
  onAction(position);
  let isPaused = false;
  try {
    await onCluster(job, trial.config, async (session) => {
      const unsubscribe = session.cluster.conductor.subscribe(({ paused }) => (isPaused = paused));
      const stopInspecting = every(session.clock, inspectionIntervalMs, () => void inspectPods?.(session));
      try {
        await trial.run(session, { onAction, onSolved });
      } catch (error) {
        notes.push(...(await describeUnreadyPods(session)));
        throw error;
      } finally {
        unsubscribe();
        stopInspecting();
        await inspectPods?.(session);
      }
    });
    return true;
  } catch (error) {
    if (isPaused) notes.push(pausedNote);
    send({ finding: { ...locate(error, position, job.own), severity: isOptional ? 'warning' : 'error', notes } });
    return isOptional;
  }
}

export async function runJob(job: Job): Promise<void> {
  // Unhandled rejections do not end the page's workers either. Stopping a cluster rejects its pending requests.
  process.on('unhandledRejection', () => {});
  if (job.nodes === 'linux') dilateThisThread();
  const originOf = await loadImageOrigin(job.site, job.course);
  const inspectPods = async (session: Session) => {
    const pods = (await listPods(session)).filter(({ metadata }) => !metadata.namespace?.startsWith('kube-'));
    const [linuxNeed] = pods.flatMap((pod) => linuxNeedOfPod(pod, originOf) ?? []);
    if (linuxNeed) send({ linuxNeed });
  };
  for (const [index, trial] of planTrials(job).entries()) {
    const passed = await runTrial(trial, job, job.nodes === 'hollow' ? inspectPods : undefined);
    // The other trials would repeat the solution's failure.
    if (!passed && index === 0) break;
  }
  send({ done: true });
}
