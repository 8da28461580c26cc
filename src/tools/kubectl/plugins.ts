// Maps a command line to the names of the plugins that could run it. The shell looks them up in PATH.

import { builtinCommand } from './commands/registry.ts';

const flagOrPath = /^-|\//;

/** Longest name first: `kubectl a b-c` tries kubectl-a-b_c, and then kubectl-a. */
export async function pluginCandidates(words: string[]): Promise<{ name: string; args: string[] }[]> {
  const end = words.findIndex((word) => flagOrPath.test(word));
  const path = end < 0 ? words : words.slice(0, end);
  if (await builtinCommand(path)) return [];
  const parts = path.map((word) => word.replaceAll('-', '_'));
  return parts
    .map((_, index) => ({ name: `kubectl-${parts.slice(0, index + 1).join('-')}`, args: words.slice(index + 1) }))
    .filter(({ name }) => name !== 'kubectl-create')
    .reverse();
}
