// The entry point of the terminal: kubectl, and the shell, which is loaded on first use.

import type { CommandHistory } from './builtins/history.ts';

export { exportManifests, runKubectl } from '../tools/kubectl/index.ts';
export { runShell } from './run-shell.ts';

/** Opens a shell that keeps its state between lines. */
export async function openShell(history?: CommandHistory) {
  const { Shell, isIncomplete, withoutPrompt } = await import('./shell.ts');
  return { shell: new Shell(history), isIncomplete, withoutPrompt };
}
