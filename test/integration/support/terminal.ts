// The page's shell for tests. Variables, files, jobs and forwarded ports persist between lines.

import type { Cluster } from '../../../src/cluster/cluster.ts';
import type { Clock } from '../../../src/env/clock.ts';
import { TextFiles } from '../../../src/files/testing/text-files.ts';
import { createKubeconfig } from '../../../src/kubectl/kubeconfig.ts';
import type { ShellIo } from '../../../src/shell/command.ts';
import { Shell } from '../../../src/shell/shell.ts';

const text = (data: string | Uint8Array) => (typeof data === 'string' ? data : new TextDecoder().decode(data));

export function openTerminal(cluster: Cluster, clock: Clock) {
  const shell = new Shell();
  const files = new TextFiles();
  const io: Omit<ShellIo, 'stdout' | 'stderr'> = {
    cluster,
    fetch: (path, init) => cluster.fetch(path, init),
    files: files.io,
    ports: new Map(),
    clock,
    config: createKubeconfig(),
  };
  return {
    files,
    io,
    complete: async (line: string) => (await shell.complete(line, io)).candidates,
    async run(line: string, stdin?: string, signal?: AbortSignal) {
      const stdout: string[] = [];
      const stderr: string[] = [];
      const hints: string[] = [];
      const code = await shell.run(line, {
        ...io,
        signal,
        stdin: new ReadableStream({
          start(controller) {
            if (stdin) controller.enqueue(new TextEncoder().encode(stdin));
            controller.close();
          },
        }),
        stdout: (data) => stdout.push(text(data)),
        stderr: (data) => stderr.push(text(data)),
        hint: (sentence) => hints.push(sentence),
      });
      return { code, stdout: stdout.join(''), stderr: stderr.join(''), hints };
    },
  };
}
