// The page's shell for tests. Variables, files, jobs and forwarded ports persist between lines.

import type { Clock } from '../../../src/base/env/clock.ts';
import { TextFiles } from '../../../src/base/files/testing/text-files.ts';
import type { Cluster } from '../../../src/cluster/cluster.ts';
import type { ShellIo } from '../../../src/shell/command.ts';
import { Shell } from '../../../src/shell/shell.ts';
import { createKubeconfig } from '../../../src/tools/kubectl/kubeconfig.ts';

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
