// The real kubectl, for the clusters that these tests start.

import { execFile } from 'node:child_process';
import { expect, vi } from 'vitest';
import { findKubectl } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { noEngine } from '../../../src/nodes/docker/testing/engine.ts';

const found = findKubectl();
/** The reason to skip, if there is one. */
export const missing = noEngine ?? found.missing;

export const patiently = { timeout: 150_000, interval: 500 };

/** A string is split at spaces. */
type Command = string | string[];

/** The members are bound, so that a test can destructure them. */
export abstract class KubectlClient {
  /** The environment of kubectl, with KUBECONFIG. */
  protected abstract kubectlEnv(): NodeJS.ProcessEnv;

  #run(command: Command, input: string): Promise<{ error: Error | null; stdout: string; stderr: string }> {
    const args = typeof command === 'string' ? command.split(' ') : command;
    const options = { env: this.kubectlEnv(), timeout: patiently.timeout };
    return new Promise((resolve) => {
      const child = execFile(found.path ?? '', args, options, (error, stdout, stderr) =>
        resolve({ error, stdout, stderr }),
      );
      child.stdin?.end(input);
    });
  }

  /** Resolves with the standard output and error, even if kubectl fails. */
  readonly kubectl = async (command: Command, input = ''): Promise<string> => {
    const { stdout, stderr } = await this.#run(command, input);
    return stdout + stderr;
  };

  /** Resolves with the standard output, and rejects if kubectl fails. */
  readonly ok = async (command: Command, input = ''): Promise<string> => {
    const { error, stdout } = await this.#run(command, input);
    if (error) throw error;
    return stdout;
  };

  readonly apply = async (...items: object[]): Promise<void> => {
    await this.ok('apply -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  };

  /** Unlike expect.poll, this also works in a hook. */
  readonly eventually = (command: Command, expected: RegExp): Promise<void> =>
    vi.waitFor(async () => expect(await this.kubectl(command)).toMatch(expected), patiently);
}
