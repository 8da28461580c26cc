// Sets up the tasks of a paper in a new cluster. It is not idempotent: after an interruption, start with another
// cluster.

import type { Clock } from '../../base/env/clock.ts';
import { memoryFiles } from '../../base/files/memory-files.ts';
import type { ShellFiles } from '../../base/files/shell-files.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Node } from '../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../kubernetes/api/paths.ts';
import { lookAt } from '../check.ts';
import { applyStartState, enableLessonAddons, waitForNodes } from '../runner/lifecycle.ts';
import type { Commands, Player } from '../runner/play.ts';
import { isClusterFault, isNodeFault } from './faults.ts';
import type { ExamTask } from './task.ts';

export interface ExamHost extends Pick<Player, 'rest' | 'pass'> {
  cluster: Cluster;
  /** Dilated time, which keeps running while the cluster is paused. */
  timer: Clock;
  /** The terminal's home directory. */
  home: ShellFiles;
  /** Commands that run in `files`, whatever files they are passed. */
  commandsIn(files: ShellFiles): Commands;
}

/** How many tasks are set up at a time. */
const concurrency = 4;
/** How long the tasks' pods get to be scheduled. */
const schedulingSeconds = 3;

async function kubectl({ commandsIn }: ExamHost, ...args: string[]): Promise<void> {
  const { exitCode, stderr } = await commandsIn(memoryFiles()).kubectl(args, []);
  if (exitCode !== 0) throw new Error(stderr.trim());
}

/** The scripts run in a scratch directory, so that the candidate gets only ~/NAMESPACE. */
async function setUpTask({ lesson, namespace }: ExamTask, host: ExamHost): Promise<void> {
  const given = lesson.files.map(({ name, text }) => ({ name: `${namespace}/${name}`, text }));
  const scratch = memoryFiles(Object.fromEntries([...lesson.start, ...given].map(({ name, text }) => [name, text])));
  await scratch.mkdir(namespace, { recursive: true });
  if (!host.cluster.config.kubeadm?.bare) {
    await kubectl(host, 'create', 'namespace', namespace);
    while (!(await lookAt(host.cluster).get(apiPath`/api/v1/namespaces/${namespace}/serviceaccounts/default`)))
      await host.rest();
  }
  const player = { ...host, commands: host.commandsIn(scratch), files: [], passed: async () => true };
  await applyStartState(lesson, player);
  await host.home.mkdir(namespace, { recursive: true });
  for (const { name, mode } of await scratch.readdir(namespace, { recursive: true })) {
    const content = await scratch.read(`${namespace}/${name}`);
    if (content) await host.home.write(`${namespace}/${name}`, content, { mode, parents: true });
  }
}

/** `onProgress` gets the number of finished tasks, from 0 once the nodes and add-ons are ready. */
export async function setUpPaper(
  tasks: readonly ExamTask[],
  host: ExamHost,
  onProgress: (done: number) => void = () => {},
): Promise<void> {
  await waitForNodes(host);
  const addons = [...new Set(tasks.flatMap(({ lesson }) => lesson.addons ?? []))];
  if (addons.length > 0) await enableLessonAddons({ addons }, host);
  let done = 0;
  onProgress(done);
  const setUp = async (task: ExamTask) => {
    await setUpTask(task, host).catch((error) => {
      throw new Error(`${task.template.id}/${messageOf(error)}`, { cause: error });
    });
    onProgress(++done);
  };

  // The node fault leaves its node drained and cordoned. A cluster fault would stop the other set-ups.
  const nodeFault = tasks.find(({ template }) => isNodeFault(template));
  const clusterFault = tasks.find(({ template }) => isClusterFault(template));
  const node2Task = tasks.find((task) => task !== nodeFault && task.template.reserves.includes('node2'));
  const queue = tasks.filter((task) => ![nodeFault, node2Task, clusterFault].includes(task));
  if (nodeFault) await setUp(nodeFault);
  if (node2Task) await setUp(node2Task);
  // The other tasks' pods must stay off the reserved node, which may still look healthy.
  const node = queue.length > 0 ? node2Task?.values['node2'] : undefined;
  const registered = node && (await lookAt(host.cluster).get<Node>(apiPath`/api/v1/nodes/${node}`));
  const needsCordon = node && registered && !registered.spec?.unschedulable;
  if (needsCordon) await kubectl(host, 'cordon', node);
  const work = async () => {
    for (let task = queue.shift(); task; task = queue.shift()) await setUp(task);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  // The pods must be scheduled before the node is uncordoned or the cluster is broken.
  if (needsCordon || (clusterFault && tasks.length > 1)) await host.pass(schedulingSeconds);
  if (needsCordon) await kubectl(host, 'uncordon', node);
  if (clusterFault) await setUp(clusterFault);
}
