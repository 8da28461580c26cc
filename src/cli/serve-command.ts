// `drydock serve -- COMMAND`: runs a command that has the cluster's kubeconfig.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isatty } from 'node:tty';
import { messageOf } from '../lib/errors.ts';
import { windowsCall } from './windows-call.ts';

const isWindows = process.platform === 'win32';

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
  const folder = mkdtempDisposableSync(join(tmpdir(), 'drydock-serve-'));
  try {
    const file = resolve(folder.path, 'kubeconfig');
    writeFileSync(file, kubeconfig, { mode: 0o600 });
    return await run(words, file);
  } finally {
    folder.remove();
  }
}

async function run([name = '', ...args]: string[], kubeconfigFile: string): Promise<number> {
  // In a pod, as in some CI systems, many clients would prefer the cluster that these variables name.
  const { KUBERNETES_SERVICE_HOST: _host, KUBERNETES_SERVICE_PORT: _port, ...inherited } = process.env;
  const env = { ...inherited, KUBECONFIG: kubeconfigFile };
  const call = isWindows ? windowsCall(name, args, process.env) : { file: name, args, verbatim: false };
  try {
    const child = spawn(call.file, call.args, { env, stdio: 'inherit', windowsVerbatimArguments: call.verbatim });
    // The cluster outlives the command, whose cleanup may need it.
    for (const signal of signalsToForward()) process.on(signal, () => child.kill(signal));
    const [code, signal] = await once(child, 'exit');
    return code ?? exitCodeFor(signal);
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    console.error(`drydock serve: ${name}: ${isMissing ? 'command not found' : `cannot run it: ${messageOf(error)}`}`);
    return isMissing ? notFound : notExecutable;
  }
}

/** A terminal sends Ctrl-C to the command too, and a second one makes many test runners skip their cleanup. */
function signalsToForward(): NodeJS.Signals[] {
  // There, every signal comes from the console, and kill() ends a process at once.
  if (isWindows) return [];
  const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
  return hasTerminal ? ['SIGTERM', 'SIGHUP'] : ['SIGTERM', 'SIGHUP', 'SIGINT'];
}
