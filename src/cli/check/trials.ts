// Plans the runs that verify a lesson or an exam task, with the verifiers of the bundled ones.

import { sleep } from '../../base/env/clock.ts';
import type { ClusterConfig } from '../../cluster/config/config.ts';
import { checksOf } from '../../lessons/checks/evaluate.ts';
import { imageMapOf } from '../../lessons/courses/images.ts';
import { createCourseObjects } from '../../lessons/courses/objects.ts';
import { type ExamName, examNames } from '../../lessons/exams/curricula.ts';
import { clusterFor } from '../../lessons/exams/paper.ts';
import { type ExamTask, variationsOf } from '../../lessons/exams/task.ts';
import type { TaskTemplate } from '../../lessons/exams/template.ts';
import { createHost, scriptsOf, verifyScript } from '../../lessons/exams/verify.ts';
import type { Lesson } from '../../lessons/format/format.ts';
import { lessonClusters } from '../../lessons/runner/own-cluster.ts';
import { commandsFor, directoryOf } from '../../lessons/verify/commands.ts';
import { planScenarios } from '../../lessons/verify/scenarios.ts';
import { runScenario, type VerifyOptions } from '../../lessons/verify/verify.ts';
import { type Session, waitForPods } from './clusters.ts';
import { objectHost } from './course-objects.ts';
import { type Job, solutionFile } from './job.ts';

/** One run, on a cluster of its own. The first of a plan is the solution's. */
export interface Trial {
  config: ClusterConfig;
  /** Students can finish the lesson even if this fails. */
  isOptional?: boolean;
  /** Distinguishes it from the other runs of the same script. */
  note?: string;
  run(session: Session, events: Pick<VerifyOptions, 'onAction' | 'onSolved'>): Promise<void>;
}

const pollMs = 500;
/** How long an exam task is left untouched before its solution runs. */
const idleSeconds = { linux: 30, hollow: 90 };

/** Returns `config` itself if the course has no image map. */
function withImageMap(config: ClusterConfig, { course }: Job): ClusterConfig {
  const imageMap = imageMapOf(course?.imageMap);
  return imageMap ? { ...config, imageMap: { ...imageMap, ...config.imageMap } } : config;
}

async function createObjects({ objects }: Job, session: Session): Promise<void> {
  const failed = (await createCourseObjects(objects, objectHost(session))).find(({ isCreated }) => !isCreated);
  if (failed) throw new Error(`the course's ${failed.file}:${failed.line} cannot be applied: ${failed.output}`);
}

function lessonTrials(lesson: Lesson, job: Job): Trial[] {
  const { course, nodes, starterFiles } = job;
  const checks = checksOf(lesson);
  const isBundled = false;
  const { scenarios } = planScenarios(lesson, checks, isBundled);
  return scenarios
    .filter(({ kind }) => nodes === 'hollow' || kind !== 'show me')
    .map((scenario) => ({
      config: withImageMap(lesson.cluster ?? lessonClusters[course?.cluster ?? 'default'](), job),
      isOptional: scenario.kind === 'show me',
      run: async (session, events) => {
        await createObjects(job, session);
        await runScenario({ lesson, checks }, scenario, session.cluster, {
          ...events,
          commands: commandsFor(session, (files) => directoryOf(files, files === lesson.start ? {} : starterFiles)),
          wait: () => sleep(session.clock, pollMs),
          ...(nodes === 'linux' && { realTime: { settle: () => waitForPods(session) } }),
        });
      },
    }));
}

function taskTrials(template: TaskTemplate, job: Job): Trial[] {
  const { course, nodes } = job;
  const trial = (exam: ExamName, task: ExamTask, script: string): Trial => ({
    config: withImageMap(clusterFor(exam, [template]), job),
    note: `in ${exam}, with ${Object.entries(task.values)
      .map((each) => each.join('='))
      .join(', ')}`,
    run: (session, events) => {
      const host = { ...createHost(session.cluster, session.clock, session), ...events };
      return verifyScript(task, script, host, idleSeconds[nodes]);
    },
  });
  const possible = examNames.filter((exam) => template.domains[exam]);
  const offered = possible.filter((exam) => course?.exams.some(({ name }) => name === exam));
  return (offered.length > 0 ? offered : possible).flatMap((exam) => {
    const distinct = new Map(variationsOf(template, exam).map((task) => [JSON.stringify(task.values), task]));
    const [first, ...others] = distinct.values();
    return [
      ...scriptsOf(template).map((script) => trial(exam, first!, script)),
      ...others.map((task) => trial(exam, task, solutionFile)),
    ];
  });
}

export const planTrials = (job: Job): Trial[] =>
  'lesson' in job.own ? lessonTrials(job.own.lesson, job) : taskTrials(job.own.template, job);
