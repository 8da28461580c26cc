// Runs the commands of action scripts without a page. They reach only the cluster and the files that they are given.

import type { Clock } from '../../base/env/clock.ts';
import { memoryFiles } from '../../base/files/memory-files.ts';
import type { ShellFiles } from '../../base/files/shell-files.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ShellIo } from '../../shell/command.ts';
import { runKubectl, runShell } from '../../shell/index.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import type { LessonFile } from '../format/format.ts';
import type { Commands } from '../runner/play.ts';

/** What consecutive commands share. */
export type Terminal = Omit<ShellIo, 'files' | 'stdout' | 'stderr'>;

export const terminalFor = (cluster: Cluster, clock: Clock): Terminal => ({
  cluster,
  fetch: (path, init) => cluster.fetch(path, init),
  clock,
  config: createKubeconfig(),
  ports: new Map(),
});

export const directoryOf = (files: readonly LessonFile[], others: Record<string, Uint8Array> = {}): ShellFiles =>
  memoryFiles({ ...others, ...Object.fromEntries(files.map(({ name, text }) => [name, text])) });

export function commandsFor(terminal: Terminal, directoryFor = directoryOf): Commands {
  const collect = async (run: (io: ShellIo) => Promise<number>, files: readonly LessonFile[], signal?: AbortSignal) => {
    const output = { stdout: '', stderr: '' };
    const appendTo = (stream: keyof typeof output) => {
      const decoder = new TextDecoder();
      return (data: string | Uint8Array) => {
        output[stream] += typeof data === 'string' ? data : decoder.decode(data, { stream: true });
      };
    };
    const streams = { stdout: appendTo('stdout'), stderr: appendTo('stderr') };
    const exitCode = await run({
      ...terminal,
      ...streams,
      ...(signal && { signal, hangup: signal }),
      files: directoryFor(files),
    });
    return { ...output, exitCode };
  };
  return {
    kubectl: (args, files, signal) => collect((io) => runKubectl(args, io), files, signal),
    shell: (line, files, signal) => collect((io) => runShell(line, io), files, signal),
  };
}
