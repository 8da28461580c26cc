// `drydock serve -- COMMAND`: runs a command that has the cluster's kubeconfig.

import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isatty } from 'node:tty';
import { isCommandMissing, isWindows, spawnCommand, spawnErrorText } from './bridge/child/spawn-command.ts';

/** As in a shell. */
const notExecutable = 126;
const notFound = 127;
export const exitCodeFor = (signal: NodeJS.Signals) => 128 + constants.signals[signal];

/**
 * Resolves with the command's exit code. Without `kubeconfigFile`, the kubeconfig is in a private temporary file while
 * the command runs.
 */
export async function runCommand(words: string[], kubeconfig: string, kubeconfigFile?: string): Promise<number> {
  if (kubeconfigFile) return run(words, resolve(kubeconfigFile));
  const folder = mkdtempSync(join(tmpdir(), 'drydock-serve-'));
  try {
    const file = resolve(folder, 'kubeconfig');
    writeFileSync(file, kubeconfig, { mode: 0o600 });
    return await run(words, file);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function run(words: string[], kubeconfigFile: string): Promise<number> {
  try {
    const child = spawnCommand(words, kubeconfigFile, { stdio: 'inherit' });
    // The cluster outlives the command, whose cleanup may need it.
    for (const signal of signalsToForward()) process.on(signal, () => child.kill(signal));
    const [code, signal] = await once(child, 'exit');
    return code ?? exitCodeFor(signal);
  } catch (error) {
    console.error(`drydock serve: ${spawnErrorText(words, error)}`);
    return isCommandMissing(error) ? notFound : notExecutable;
  }
}

/** A terminal sends Ctrl-C to the command too, and a second one makes many test runners skip their cleanup. */
function signalsToForward(): NodeJS.Signals[] {
  // There, every signal comes from the console, and kill() ends a process at once.
  if (isWindows) return [];
  const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
  return hasTerminal ? ['SIGTERM', 'SIGHUP'] : ['SIGTERM', 'SIGHUP', 'SIGINT'];
}
