// Applies a course's manifests to a new cluster, as each of its sandboxes does.

import { join } from 'node:path';
import { sleep } from '../../base/env/clock.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import { onReadyCluster } from '../../cluster/in-process/ready-cluster.ts';
import { createCourseObjects, type ObjectHost, type ObjectOutcome } from '../../lessons/courses/objects.ts';
import { objectName } from '../../lessons/courses/published.ts';
import { lessonClusters } from '../../lessons/runner/own-cluster.ts';
import { commandsFor, terminalFor } from '../../lessons/verify/commands.ts';
import type { ValidCourse } from '../course/site.ts';
import type { Session } from './clusters.ts';
import type { Report } from './report.ts';

const pollMs = 500;
const simulationSeed = 1;

export const objectHost = (session: Session): ObjectHost => ({
  cluster: session.cluster,
  commands: commandsFor(session),
  rest: (milliseconds = pollMs) => sleep(session.clock, milliseconds),
});

/** Resolves to whether all objects were created. `directory` is the course's, as it appears in messages. */
export async function checkObjects(source: ValidCourse, directory: string, report: Report): Promise<boolean> {
  const { course, objects } = source;
  let outcomes: ObjectOutcome[] = [];
  await onReadyCluster(
    simulationSeed,
    async (cluster) => {
      const session = { ...terminalFor(cluster, cluster.simulation), cluster };
      outcomes = await createCourseObjects(objects, objectHost(session));
    },
    undefined,
    lessonClusters[course.cluster ?? 'default'](),
  );
  for (const { file, line, object, isCreated, output } of outcomes) {
    const message = `${join(directory, file)}:${line}: ${objectName(object)}: ${output.replaceAll('\n', '\n    ')}`;
    if (!isCreated) report.error(message);
    else if (output) report.warn(message);
  }
  const passed = outcomes.every(({ isCreated }) => isCreated);
  report.verdict('manifests', passed ? 'passed' : 'failed', `${pluralize(objects.length, 'object')}, hollow nodes`);
  return passed;
}
