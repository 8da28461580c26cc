// The entry point of the terminal: kubectl, and the shell, which is loaded on first use.

export { exportManifests, runKubectl } from '../kubectl/index.ts';
export { runShell } from './run-shell.ts';

/** Opens a shell that keeps its state between lines. Each entry of `textCommands` is a command that prints a text. */
export async function openShell(textCommands: Record<string, () => string> = {}) {
  const { Shell, isIncomplete, withoutPrompt } = await import('./shell.ts');
  return { shell: new Shell(textCommands), isIncomplete, withoutPrompt };
}
