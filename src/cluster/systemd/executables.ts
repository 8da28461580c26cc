// The files in /usr/bin that stand for programs which run beside the guest. A unit starts its program only through
// such a file, so moving, copying or linking one has the usual effect.

import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';

const programs = ['containerd', 'crictl', 'kubeadm', 'kubectl', 'kubelet'];
const executeBits = 0o111;
const searchPath = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin'];

const scriptOf = (program: string) => `#!/bin/sh
echo "In Drydock, ${program} runs outside the node's operating system, whose programs cannot start it." >&2
exit 126
`;

export async function installExecutables(files: NodeFiles): Promise<void> {
  for (const program of programs) await files.write(`/usr/bin/${program}`, scriptOf(program), 0o755);
}

/** Resolves a command name or an absolute path to a file. /bin counts as /usr/bin. */
export async function findExecutable(files: NodeFiles, word: string) {
  const paths = word.includes('/') ? [word.replace(/^\/bin\//, '/usr/bin/')] : searchPath.map((it) => `${it}/${word}`);
  for (const path of paths) {
    const file = path.startsWith('/') ? await files.stat(path) : undefined;
    if (file) return file;
  }
  return undefined;
}

/** Why `word` does not start `program`, if it does not. */
export async function execError(files: NodeFiles, word: string, program: string): Promise<string | undefined> {
  const file = await findExecutable(files, word);
  if (!file) return 'No such file or directory';
  if (file.type !== 'file' || !(file.mode & executeBits)) return 'Permission denied';
  const script = scriptOf(program);
  const matches = file.size === script.length && new TextDecoder().decode(await files.read(file.path)) === script;
  return matches ? undefined : `Exec format error (in Drydock, this unit can run only ${program})`;
}
