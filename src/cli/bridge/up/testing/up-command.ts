// Test fixture: runs `drydock up` and `drydock down` as a user with an empty home directory, on one engine.

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { attempt } from '../../../../base/lib/errors.ts';
import type { DockerClient } from '../../../../nodes/docker/client/client.ts';
import { UpFiles } from '../state.ts';

export interface Command {
  /** Both output streams, so far. */
  output(): string;
  /** Resolves with the exit code. */
  exited: Promise<number | null>;
  /** Sends Ctrl-C. Resolves with the exit code. */
  interrupt(): Promise<number | null>;
}

export type TestUser = ReturnType<typeof testUser>;

/** A temporary site that has the bundled images, for tests without a browser. */
export function siteWithoutPage(): string {
  const site = mkdtempSync(join(tmpdir(), 'drydock-up-site-'));
  writeFileSync(join(site, 'index.html'), 'page');
  symlinkSync(resolve('public/images'), join(site, 'images'));
  return site;
}

/** `site`: the built page. */
export function testUser(socketPath: string, site: string) {
  // The space checks that printed commands are quoted.
  const home = mkdtempSync(join(tmpdir(), 'drydock up-'));
  const userKubeconfig = join(home, 'config');
  const env = {
    ...process.env,
    npm_lifecycle_event: '',
    HOME: home,
    XDG_STATE_HOME: home,
    KUBECONFIG: userKubeconfig,
    DOCKER_HOST: `unix://${socketPath}`,
  };
  const files = new UpFiles(join(home, 'drydock'));
  const children: ChildProcess[] = [];

  const start = (...args: string[]) => run('scripts/drydock.mjs', ...args);

  function run(script: string, ...args: string[]): Command {
    const child = spawn(process.execPath, [script, ...args], { env });
    children.push(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
    const exited = once(child, 'close').then(() => child.exitCode);
    const interrupt = () => {
      child.kill('SIGINT');
      return exited;
    };
    return { output: () => output, exited, interrupt };
  }

  return {
    env,
    userKubeconfig,
    files,
    /** Runs another installation's command. */
    run,
    up: (...flags: string[]) => start('up', '--no-open', '--offline', `--directory=${site}`, ...flags),
    down: (...flags: string[]) => finished(start('down', ...flags)),
    /** Runs the program `kubectl` against the cluster. Resolves with its output, also if it fails. */
    kubectl(kubectl: string, line: string, input = ''): Promise<string> {
      const options = { env: { ...env, KUBECONFIG: files.kubeconfig }, timeout: 60_000 };
      return new Promise((done) => {
        const child = execFile(kubectl, line.split(' '), options, (error, out, err) => done(error ? err : out));
        child.stdin?.end(input);
      });
    },
    close() {
      for (const child of children) child.kill('SIGKILL');
      const pid = files.readRunning()?.pid;
      if (pid) attempt(() => process.kill(pid, 'SIGKILL'));
      rmSync(home, { recursive: true, force: true });
    },
  };
}

export async function finished({ exited, output }: Command): Promise<{ code: number | null; output: string }> {
  return { code: await exited, output: output() };
}

/** The names of all containers, networks, volumes and images. */
export async function contentsOf(docker: DockerClient): Promise<string[]> {
  const containers = await docker.json<{ Names: string[] }[]>('GET', '/containers/json', { query: { all: true } });
  const networks = await docker.json<{ Name: string }[]>('GET', '/networks');
  const { Volumes } = await docker.json<{ Volumes: { Name: string }[] | null }>('GET', '/volumes');
  const images = await docker.json<{ RepoTags: string[] | null }[]>('GET', '/images/json');
  return [
    ...containers.map(({ Names }) => `container ${Names[0]?.slice(1)}`),
    ...networks.map(({ Name }) => `network ${Name}`),
    ...(Volumes ?? []).map(({ Name }) => `volume ${Name}`),
    ...images.map(({ RepoTags }) => `image ${RepoTags}`),
  ].sort();
}
