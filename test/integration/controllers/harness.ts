// Runs another program against a cluster of the library, for the length of a test.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { startCluster } from '../../../src/cli/bridge/library/index.ts';
import { condaProgram } from '../../../src/kubernetes/api/testing/conda.ts';
import type { ClusterOptions } from '../../../types/cluster.d.ts';

/** With its Kubernetes client. Python verifies certificates more strictly from 3.13. */
export const findPython = () => condaProgram('python', 'python', '3.14', 'python-kubernetes=35.0.0');

export async function startTestCluster(options: ClusterOptions) {
  const cluster = await startCluster(options);
  onTestFinished(() => cluster.stop());
  /** Returns stdout, and fails the test if kubectl fails. */
  const kubectl = async (line: string) => {
    const { exitCode, stdout, stderr } = await cluster.kubectl(line);
    expect(exitCode, `kubectl ${line}: ${stderr}`).toBe(0);
    return stdout.trim();
  };
  return { cluster, kubectl };
}

/** Its output is printed if the test fails. */
export function startProgram([program = '', ...args]: string[], kubeconfig: string): void {
  const child = spawn(program, args, { env: { ...process.env, KUBECONFIG: kubeconfig } });
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  onTestFailed(() => console.error(output));
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await closed;
  });
}
