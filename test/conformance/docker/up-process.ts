// A user of `drydock up`, with the real kubectl pointed at its cluster.

import { expect } from 'vitest';
import { finished, type TestUser, testUser } from '../../../src/cli/bridge/up/testing/up-command.ts';
import { KubectlClient } from './kubectl.ts';

export class UpUser extends KubectlClient {
  readonly user: TestUser;

  constructor(socketPath: string, site: string) {
    super();
    this.user = testUser(socketPath, site);
  }

  /** Resolves with the output, once the nodes are Ready. */
  async up(...flags: string[]): Promise<string> {
    const { code, output } = await finished(this.user.up('--port=0', ...flags));
    expect({ code, output }).toEqual({ code: 0, output: expect.stringMatching(/(is|are) Ready/) });
    return output;
  }

  async down(...flags: string[]): Promise<void> {
    const { code, output } = await this.user.down(...flags);
    expect({ code, output }).toEqual({ code: 0, output: expect.stringContaining('Removed node-1') });
  }

  /** As `kill -9` or a power cut would. */
  killControlPlane(): void {
    process.kill(this.user.files.readRunning()!.pid, 'SIGKILL');
  }

  protected kubectlEnv(): NodeJS.ProcessEnv {
    return { ...this.user.env, KUBECONFIG: this.user.files.kubeconfig };
  }
}
