// A headless cluster of two Docker nodes on a private engine, with the page's terminal.

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { realClock } from '../../../src/base/env/scaled-clock.ts';
import { type Headless, startHeadless } from '../../../src/cli/bridge/headless/headless.ts';
import { parseFlags } from '../../../src/cli/dispatch.ts';
import { readServeOptions } from '../../../src/cli/serve-flags.ts';
import type { DockerSettings } from '../../../src/nodes/docker/settings.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { openTerminal } from '../../integration/support/terminal.ts';

export type DockerCluster = Awaited<ReturnType<typeof startDockerCluster>>;

/** `read` gets no arguments, whereas `expect.poll` passes one. */
export const eventually = <T>(read: () => T | Promise<T>) =>
  expect.poll(() => read(), { timeout: 90_000, interval: 250 });

/** Does what `drydock serve --nodes=2` does, in this process. `settings` replace those of the flags. */
export function startTwoNodes(
  engine: TestEngine,
  logFolder: string,
  flags: string[],
  { settings, trace = false }: { settings?: DockerSettings; trace?: boolean },
): Promise<Headless> {
  const docker = ['--nodes=2', `--docker=unix://${engine.socketPath}`, `--docker-log=${join(logFolder, 'docker.log')}`];
  const options = readServeOptions(parseFlags(['serve', '--secure-port=0', '--offline', ...docker, ...flags]));
  if (settings && options.docker) options.docker.settings = settings;
  return startHeadless({ ...options, trace });
}

/** `flags` are further flags of `drydock serve`. */
export async function startDockerCluster(flags: string[] = []) {
  const engine = await startTestEngine();
  const folder = mkdtempSync(join(tmpdir(), 'drydock-docker-cluster-'));
  const cluster = await startTwoNodes(engine, folder, flags, { trace: true }).catch(async (error: unknown) => {
    await engine.stop();
    throw error;
  });
  const terminal = openTerminal(cluster, realClock);
  const sh = terminal.run;

  /** Returns the output of a line in the terminal, and throws if it fails. */
  async function ok(line: string, stdin?: string): Promise<string> {
    const { code, stdout, stderr } = await sh(line, stdin);
    if (code !== 0) throw new Error(`${line} exited with ${code}:\n${stderr}${stdout}`);
    return stdout.trim();
  }

  const stop = async () => {
    await cluster.stop().finally(() => engine.stop());
    rmSync(folder, { recursive: true, force: true });
  };
  const ready = 'kubectl get serviceaccount default && kubectl wait node/node-1 node/node-2 --for=condition=Ready';
  await vi
    .waitFor(() => ok(ready), { timeout: 200_000, interval: 250 })
    .catch((error: unknown) => stop().then(() => Promise.reject(error)));
  return {
    engine,
    cluster,
    io: terminal.io,
    sh,
    ok,
    /** What a program on the engine's computer gets from a port of localhost. Empty if the request fails. */
    getFromComputer: (port: number) =>
      new Promise<string>((resolve) => {
        const wget = ['timeout', '3', '/bin/busybox', 'wget', '-qO-', `http://127.0.0.1:${port}`];
        execFile('nsenter', [...engine.enter, ...wget], (_, stdout) => resolve(stdout.trim()));
      }),
    stop,
  };
}

/** A pod that serves its name on port 80, logs ten lines a second, and records its starts in a volume. */
export const webPod = (name: string, nodeName: string) =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: 'web', name } },
    spec: {
      nodeName,
      volumes: [{ name: 'data', emptyDir: {} }],
      containers: [
        {
          name: 'main',
          image: 'busybox',
          imagePullPolicy: 'Never',
          command: [
            'sh',
            '-c',
            'trap exit TERM; echo start >> /data/starts; hostname > /data/index.html; httpd -h /data; while sleep 0.1; do echo tick; done',
          ],
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
          readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1, timeoutSeconds: 3 },
          livenessProbe: { exec: { command: ['true'] }, periodSeconds: 2, timeoutSeconds: 20, failureThreshold: 1 },
        },
      ],
    },
  });
