// A headless cluster of two nodes on a test engine, with a data directory and the real kubectl.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Headless } from '../../../src/cli/bridge/headless/headless.ts';
import type { DockerSettings } from '../../../src/nodes/docker/settings.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { startTwoNodes } from './cluster.ts';
import { KubectlClient } from './kubectl.ts';

/** A pod's spec with one busybox container that stays running. */
export const podSpec = (spec: object = {}, container: object = {}) => ({
  terminationGracePeriodSeconds: 0,
  containers: [{ name: 'main', image: 'busybox:1.37', command: ['sleep', '3600'], ...container }],
  ...spec,
});

export const pod = (name: string, spec?: object, container?: object) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: podSpec(spec, container),
});

export class RestartableCluster extends KubectlClient {
  readonly engine: TestEngine;
  readonly folder = mkdtempSync(join(tmpdir(), 'drydock-docker-cluster-'));
  private readonly kubeconfig = join(this.folder, 'kubeconfig');
  private server: Headless | undefined;

  private constructor(engine: TestEngine) {
    super();
    this.engine = engine;
  }

  static async open(settings: DockerSettings): Promise<RestartableCluster> {
    const cluster = new RestartableCluster(await startTestEngine());
    try {
      await cluster.engine.docker.json('POST', '/images/busybox/tag', { query: { repo: 'busybox', tag: '1.37' } });
      await cluster.restart(settings);
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  /** Starts Drydock on the same data directory. Pods keep running meanwhile. */
  async restart(settings: DockerSettings, meanwhile?: () => Promise<void>): Promise<void> {
    await this.stop();
    await meanwhile?.();
    const flags = [`--kubeconfig-out=${this.kubeconfig}`, `--data-dir=${join(this.folder, 'data')}`];
    this.server = await startTwoNodes(this.engine, this.folder, flags, { settings });
    await this.eventually('get nodes', /( Ready.*){2}/s);
    await this.eventually('get serviceaccount default', /default +\d/);
  }

  async stop(): Promise<void> {
    await this.server?.stop();
    this.server = undefined;
  }

  /** Runs `drydock down` for the stopped cluster. */
  down(...flags: string[]): void {
    const target = [`--data-dir=${join(this.folder, 'data')}`, `--docker=unix://${this.engine.socketPath}`];
    execFileSync('node', ['scripts/drydock.mjs', 'down', ...target, ...flags], { env: this.kubectlEnv() });
  }

  protected kubectlEnv(): NodeJS.ProcessEnv {
    return { ...process.env, KUBECONFIG: this.kubeconfig, HOME: this.folder };
  }

  async running(...names: string[]): Promise<void> {
    for (const name of names) await this.eventually(`describe pod ${name}`, /\n {2}Ready +True/);
  }

  sh(name: string, script: string): Promise<string> {
    return this.kubectl(['exec', '--quiet', name, '--', 'sh', '-c', script]);
  }

  async close(): Promise<void> {
    await this.stop();
    await this.engine.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
