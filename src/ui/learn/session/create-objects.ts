// Creates a course's objects with the page's kubectl. Only a course with `manifests` loads this.

import type { Cluster } from '../../../cluster/cluster.ts';
import { createCourseObjects } from '../../../lessons/courses/objects.ts';
import { type CourseObject, objectName } from '../../../lessons/courses/published.ts';
import { commandsFor } from '../../../lessons/verify/commands.ts';
import { createKubeconfig } from '../../../tools/kubectl/kubeconfig.ts';
import type { Features } from '../../state/features.ts';

interface Options extends Pick<Features, 'commands'> {
  cluster: Cluster;
  rest(milliseconds?: number): Promise<void>;
  onStart(): void;
}

/** Resolves to a message for each object that could not be created. */
export async function createObjects(objects: readonly CourseObject[], options: Options): Promise<string[]> {
  const { cluster, rest, onStart } = options;
  const { fetch, clock } = options.commands.kubectlIo();
  // The learner's kubeconfig may select another user or namespace.
  const commands = commandsFor({ cluster, fetch, clock, config: createKubeconfig() });
  const outcomes = await createCourseObjects(objects, { cluster, commands, rest }, onStart);
  return outcomes
    .filter(({ isCreated }) => !isCreated)
    .map(({ object, file, line, output }) => `${objectName(object)} (${file}:${line}): ${output}`);
}
