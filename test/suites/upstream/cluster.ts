// Starts a cluster with two nodes: the built page's Linux nodes in Chromium, with the kubectl bridge, or `drydock up`.

import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { chromium, expect } from '@playwright/test';
import { chromiumArgs, headlessChromiumPath } from '../../../scripts/lib/browsers.ts';
import { UpFiles } from '../../../src/cli/bridge/up/state.ts';

export interface Cluster {
  /** The environment in which `kubectl` reaches the cluster. */
  env: NodeJS.ProcessEnv;
  close(): Promise<void>;
}

/** Some tests use the node's network namespace, or privileged containers. */
const upCommand = ['up', '--foreground', '--no-open', '--allow-host-access'];

/** `scratch` gets the kubeconfig and the browser's profile. Docker nodes use the engine that DOCKER_HOST names. */
export async function openCluster(
  nodes: 'linux' | 'docker',
  course: string,
  scratch: string,
  baseEnv: NodeJS.ProcessEnv,
): Promise<Cluster> {
  const kubeconfig =
    nodes === 'docker' ? new UpFiles(join(scratch, 'drydock')).kubeconfig : join(scratch, 'kubeconfig');
  const env = { ...baseEnv, KUBECONFIG: kubeconfig, XDG_STATE_HOME: scratch };
  const command = nodes === 'docker' ? upCommand : [];
  const flags = ['--offline', `--course=${course}`, `--directory=${process.env['E2E_DIST'] ?? 'dist'}`];
  const server = spawn(process.execPath, ['scripts/drydock.mjs', ...command, ...flags], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  process.on('exit', () => server.kill());
  const url = await new Promise<string>((resolve, reject) => {
    createInterface(server.stdout).on('line', (line) => {
      const found = /http\S+#bridge=\S+/.exec(line);
      if (found) resolve(found[0]);
    });
    server.on('exit', (code) => reject(new Error(`drydock exited with code ${code}`)));
  });
  // `up` prints its link once the nodes are Ready.
  if (nodes === 'docker') return { env, close: async () => void server.kill() };
  const browser = await chromium.launchPersistentContext(join(scratch, 'profile'), {
    executablePath: headlessChromiumPath,
    args: chromiumArgs,
    reducedMotion: 'reduce',
  });
  const page = await browser.newPage();
  page.on('pageerror', (error) => console.log(`page error: ${error.stack}`));
  await page.goto(url);
  const wait = ['wait', 'node/node-1', 'node/node-2', '--for=condition=Ready'];
  await expect(() => promisify(execFile)('kubectl', wait, { env })).toPass({ timeout: 600_000 });
  return {
    env,
    async close() {
      await browser.close();
      server.kill();
    },
  };
}
