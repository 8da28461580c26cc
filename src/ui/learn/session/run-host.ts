// What the lesson runner gets from the page: commands, storage, files and time.

import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import { memoryFiles } from '../../../base/files/memory-files.ts';
import { scriptMode } from '../../../base/files/mode.ts';
import { siteCourse } from '../../../cluster/browser/site.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { currentSandbox } from '../../../cluster/storage/index.ts';
import type { LessonFile } from '../../../lessons/format/format.ts';
import { hostIn } from '../../../lessons/sandboxes/stored.ts';
import type { ShellIo } from '../../../shell/command.ts';
import { collect } from '../../../tools/kubectl/collect.ts';
import { lessonUserAgent } from '../../rewind/marks.ts';
import type { Features } from '../../state/features.ts';
import type { KubectlModule } from '../../state/kubectl.ts';
import type { RunHost } from './catalog.ts';

/** Runs the commands of action scripts, in the directory that `directoryFor` returns. */
export function scriptCommands(
  page: Pick<Features, 'commands'>,
  directoryFor: (files: readonly LessonFile[]) => ShellIo['files'],
  fetch?: ShellIo['fetch'],
): RunHost['commands'] {
  async function command(
    run: (kubectlModule: KubectlModule, io: ShellIo) => Promise<number>,
    files: readonly LessonFile[],
    signal: AbortSignal | undefined,
  ) {
    const kubectlModule = await page.commands.loadKubectl();
    // lessons are untrusted: their scripts get no internet access
    const { web: _, fetchRegistry: __, ...io } = page.commands.kubectlIo();
    return collect((printing) => run(kubectlModule, printing), {
      ...io,
      ...(fetch && { fetch }),
      signal,
      hangup: signal,
      files: directoryFor(files),
    });
  }
  return {
    kubectl: (args, files, signal) => command((kubectlModule, io) => kubectlModule.runKubectl(args, io), files, signal),
    shell: (line, files, signal) => command((kubectlModule, io) => kubectlModule.runShell(line, io), files, signal),
  };
}

const inMemory = (files: readonly LessonFile[]) =>
  memoryFiles(Object.fromEntries(files.map(({ name, text }) => [name, text])));

/** The history then does not take kubectl's writes for the learner's commands. */
const asLesson =
  (cluster: Cluster): ShellIo['fetch'] =>
  (path, init) => {
    const headers = new Headers(init?.headers);
    if (headers.get('user-agent') === 'kubectl') headers.set('user-agent', lessonUserAgent);
    return cluster.fetch(path, { ...init, headers: Object.fromEntries(headers) });
  };

export function createRunHost(
  page: Pick<Features, 'commands' | 'connection' | 'files' | 'terminalRequests'>,
  cluster: Cluster,
  { isScenario, source }: { isScenario: boolean; source: string | undefined },
): RunHost {
  const type = (line: string, hangup: AbortSignal) =>
    new Promise<void>((onEnd) => page.terminalRequests.open({ kind: 'script', line, hangup, onEnd }));
  const waitForCourse = async () => (await import('./course-objects.svelte.ts')).courseObjectsOf(page, cluster).settled;
  const records = hostIn(currentSandbox.id, source);
  return {
    cluster,
    waitForCourse: siteCourse && waitForCourse,
    scripts: isScenario && !cluster.readOnly ? { io: () => page.commands.terminalIo(), type } : undefined,
    commands: scriptCommands(page, inMemory),
    startCommands: scriptCommands(page, inMemory, asLesson(cluster)),
    ...records,
    // only the tab that runs the cluster stores progress
    ...(cluster.readOnly && { keep() {}, progress: { ...records.progress, add() {} } }),
    put: async ({ name, text }) => {
      if (page.files.get(name)?.text === text) return;
      // Unlike the editor's write, this fails if storage is full, and keeps text that is in the editor only.
      await page.files.forKubectl().write(name, text, { parents: true, ...scriptMode(text) });
      page.files.show(name);
    },
    explore: page.commands.explore,
    later: (milliseconds, callback) => dilatedClock.after(milliseconds, callback),
  };
}
