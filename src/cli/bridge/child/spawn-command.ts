// Starts a user's command with the kubeconfig of a cluster.

import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { messageOf } from '../../../base/lib/errors.ts';
import { windowsCall } from './windows-call.ts';

export const isWindows = process.platform === 'win32';

/** `options.env` has the variables to add. Most errors arrive as the child's `error` event, but some are thrown. */
export function spawnCommand(words: readonly string[], kubeconfigFile: string, options: SpawnOptions): ChildProcess {
  const [name = '', ...args] = words;
  // In a pod, as in some CI systems, many clients would prefer the cluster that these variables name.
  const { KUBERNETES_SERVICE_HOST: _host, KUBERNETES_SERVICE_PORT: _port, ...inherited } = process.env;
  const env = { ...inherited, ...options.env, KUBECONFIG: kubeconfigFile };
  const call = isWindows ? windowsCall(name, args, process.env) : { file: name, args, verbatim: false };
  return spawn(call.file, call.args, { ...options, env, windowsVerbatimArguments: call.verbatim });
}

export const isCommandMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENOENT';

export const spawnErrorText = ([name]: readonly string[], error: unknown): string =>
  `${name}: ${isCommandMissing(error) ? 'command not found' : `cannot run it: ${messageOf(error)}`}`;
