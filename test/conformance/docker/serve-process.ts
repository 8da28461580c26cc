// `drydock serve` as a child process with a home directory of its own, and the real kubectl pointed at it.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { KubectlClient } from './kubectl.ts';

export const busybox = (command: string, more: object = {}) => ({
  name: 'main',
  image: 'busybox:latest',
  imagePullPolicy: 'IfNotPresent',
  command: ['sh', '-c', command],
  ...more,
});

export class ServeProcess extends KubectlClient {
  readonly home = mkdtempSync(join(tmpdir(), 'drydock-serve-'));
  readonly dataDir = join(this.home, 'data');
  readonly env: NodeJS.ProcessEnv = { ...process.env, HOME: this.home, XDG_STATE_HOME: this.home };
  /** The kubeconfig that the last run has named. */
  kubeconfig = '';
  /** What the last run has printed so far. */
  stdout = '';
  private child: ChildProcess | undefined;
  private exited: Promise<number | null> = Promise.resolve(null);

  /** Runs `drydock` to its end. */
  drydock(...args: string[]) {
    return spawnSync('node', ['scripts/drydock.mjs', ...args], { env: this.env, encoding: 'utf8', timeout: 200_000 });
  }

  /** Resolves when the command prints the line for kubectl. */
  start(...flags: string[]): Promise<void> {
    const args = ['scripts/serve.mjs', '--secure-port=0', '--offline', ...flags];
    const child = spawn('node', args, { env: this.env, stdio: ['ignore', 'pipe', 'inherit'] });
    this.child = child;
    this.stdout = '';
    this.exited = new Promise((resolve) => child.once('close', resolve));
    return new Promise((resolve, reject) => {
      child.stdout.on('data', (text) => {
        this.stdout += text;
        this.kubeconfig = /^kubectl --kubeconfig=(\S+) /m.exec(this.stdout)?.[1] ?? '';
        if (this.kubeconfig) resolve();
      });
      void this.exited.then((code) => reject(new Error(`it exited with ${code}`)));
    });
  }

  /** Resolves with the exit code. */
  end(signal: NodeJS.Signals): Promise<number | null> {
    this.child?.kill(signal);
    return this.exited;
  }

  async dispose(): Promise<void> {
    await this.end('SIGKILL');
    rmSync(this.home, { recursive: true, force: true });
  }

  protected kubectlEnv(): NodeJS.ProcessEnv {
    return { ...this.env, KUBECONFIG: this.kubeconfig };
  }
}

export async function containerNames({ docker }: TestEngine): Promise<string[]> {
  const containers = await docker.json<{ Names: string[] }[]>('GET', '/containers/json', { query: { all: true } });
  return containers.flatMap(({ Names }) => Names.map((name) => name.slice(1))).sort();
}

/** The nsenter arguments for the network namespace of a pod whose container is called "main". */
export async function enterPod({ docker }: TestEngine, pod: string): Promise<string[]> {
  const filters = JSON.stringify({ name: [`k8s_main_${pod}_`] });
  const [{ Id = '' } = {}] = await docker.json<{ Id: string }[]>('GET', '/containers/json', { query: { filters } });
  const { State } = await docker.json<{ State: { Pid: number } }>('GET', `/containers/${Id}/json`);
  return ['--target', String(State.Pid), '--net'];
}

/** Runs JavaScript in other namespaces, for what BusyBox cannot do. */
export function runNode(enter: readonly string[], program: string, env: NodeJS.ProcessEnv = {}) {
  const child = spawn('nsenter', [...enter, process.execPath, '-e', program], {
    env: { PATH: process.env['PATH'], ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  /** The first thing that it prints. */
  const output = new Promise<string>((resolve) => {
    child.stdout.once('data', (text) => resolve(String(text).trim()));
    child.once('close', () => resolve(''));
  });
  return { output, stop: () => void child.kill() };
}

/** Requests the API server's version from a pod that trusts only its mounted CA certificate. */
export async function apiVersionFrom(server: ServeProcess, engine: TestEngine, pod: string): Promise<string> {
  const ca = await server.kubectl(['exec', pod, '--', 'cat', '/var/run/secrets/kubernetes.io/serviceaccount/ca.crt']);
  const program = `const options = { servername: 'kubernetes.default.svc', ca: process.env.CA, signal: AbortSignal.timeout(30000) };
    require('https').get('https://10.96.0.1/version', options, (response) => response.pipe(process.stdout))`;
  return runNode(await enterPod(engine, pod), program, { CA: ca }).output;
}
