// The sections of `npm run bench -- bridge` that compare a cluster of Docker nodes with plain Docker on the same engine.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { UpFiles } from '../../src/cli/bridge/up/state.ts';
import type { TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import { median } from './median.ts';

const run = promisify(execFile);
const drydock = 'scripts/drydock.mjs';
/** Long enough for the garbage of the start to be collected. */
const settleMs = 20_000;
export const rounds = Math.ceil(3 * Number(process.env['DRYDOCK_BENCH_SCALE'] ?? 1));
const loadSeconds = 2;
const connections = 16;
export const benchPort = 8080;

export async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const from = performance.now();
  await work();
  return performance.now() - from;
}

/** The Docker CLI, because that is what a user would wait for. */
const docker = async ({ socketPath }: TestEngine, ...args: string[]) =>
  (await run('docker', [`--host=unix://${socketPath}`, ...args])).stdout.trim();

/** Starts a container that sleeps. Resolves with its ID. */
const dockerRun = (engine: TestEngine, ...flags: string[]) =>
  docker(engine, 'run', '--detach', ...flags, 'busybox:latest', 'sleep', '1000');

export async function timeOfDockerRun(engine: TestEngine): Promise<number> {
  let id = '';
  const time = await timeOf(async () => {
    id = await dockerRun(engine);
  });
  await docker(engine, 'rm', '--force', id);
  return time;
}

export function compareTimes(title: string, times: number[], dockerRuns: number[], aim: number): void {
  const [own, plain] = [median(times), median(dockerRuns)];
  const ratio = `${(own / plain).toFixed(1)}x (aim: at most ${aim}x)`;
  console.log(`${title} ${own.toFixed(0)} ms; docker run ${plain.toFixed(0)} ms: ${ratio}`);
}

/** Resolves with the ms until a line matches `ready`.  Stops the command afterwards. */
async function timeToLine(args: string[], env: NodeJS.ProcessEnv, ready: RegExp) {
  const from = performance.now();
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  try {
    for await (const line of createInterface({ input: child.stdout }))
      if (ready.test(line)) return performance.now() - from;
    throw new Error(`drydock ${args[1]} ended before its nodes were Ready`);
  } finally {
    child.kill('SIGINT');
    await exited;
  }
}

/** A process's resident memory in MiB. */
export function memoryOf(pid: number): { now: number; peak: number } {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const field = (name: string) => Math.round(Number(new RegExp(`${name}:\\s*(\\d+)`).exec(status)?.[1]) / 1024);
  return { now: field('VmRSS'), peak: field('VmHWM') };
}

function newHome(engine: TestEngine, folder: string) {
  const home = mkdtempSync(join(folder, 'home-'));
  return {
    home,
    env: { ...process.env, HOME: home, XDG_STATE_HOME: home, DOCKER_HOST: `unix://${engine.socketPath}` },
  };
}

export interface UpCluster {
  home: string;
  /** For kubectl and docker. */
  env: NodeJS.ProcessEnv;
  /** The background process. */
  pid: number;
  /** How long `up` took to return, in ms. */
  startTime: number;
}

/** Creates a cluster with `drydock up`, which needs a built page, and removes it afterwards. */
export async function withUp<T>(
  engine: TestEngine,
  folder: string,
  use: (cluster: UpCluster) => Promise<T>,
): Promise<T> {
  const { home, env } = newHome(engine, folder);
  // The first run builds the bundle.
  await run(process.execPath, [drydock, '--version']);
  try {
    const startTime = await timeOf(() =>
      run(process.execPath, [drydock, 'up', '--offline', '--no-open', '--port=0'], { env }),
    );
    const files = new UpFiles(join(home, 'drydock'));
    const { pid } = files.readRunning()!;
    return await use({ home, env: { ...env, KUBECONFIG: files.kubeconfig }, pid, startTime });
  } finally {
    await run(process.execPath, [drydock, 'down', '--volumes'], { env });
  }
}

export async function idleMemory({ pid }: UpCluster): Promise<void> {
  await sleep(settleMs);
  const { now, peak } = memoryOf(pid);
  console.log(`memory   up without a browser: ${now} MiB idle (aim: at most 200), after a peak of ${peak} MiB`);
}

/** From the command to two Ready nodes. Each round creates a new cluster. */
export async function clusterStarts(engine: TestEngine, folder: string): Promise<void> {
  const { env } = newHome(engine, folder);
  const up = () => withUp(engine, folder, async ({ startTime }) => startTime);
  const serve = () => timeToLine([drydock, 'serve', '--nodes=2', '--offline', '--secure-port=0'], env, /^kubectl /);
  for (const [name, start] of Object.entries({ up, 'serve --nodes': serve })) {
    const times: number[] = [];
    const dockerRuns: number[] = [];
    for (let i = 0; i < rounds; i++) {
      dockerRuns.push(await timeOfDockerRun(engine));
      times.push(await start());
    }
    compareTimes(`start    ${name} to Ready nodes`, times, dockerRuns, 10);
  }
}

// The server and the client do as little as they can, so that the network's cost shows. They are not in the image, and
// so only join the containers' network namespaces.
const httpServer = `require('net').createServer((socket) => socket.on('error', () => {})
  .on('data', () => socket.write('HTTP/1.1 200 OK\\r\\ncontent-length: 0\\r\\n\\r\\n')))
  .listen(${benchPort}, () => console.log('listening'))`;
const httpClient = `const [host, keepAlive] = [process.argv[1], process.argv[2] === 'true'];
  const request = 'GET / HTTP/1.1\\r\\nhost: bench\\r\\n\\r\\n';
  let responses = 0;
  function connect() {
    const socket = require('net').connect(${benchPort}, host, () => socket.write(request));
    socket.on('data', () => {
      responses++;
      if (keepAlive) return socket.write(request);
      socket.resetAndDestroy();
      connect();
    });
  }
  for (let i = 0; i < ${connections}; i++) connect();
  setTimeout(() => process.stdout.write(String(responses / ${loadSeconds}), () => process.exit()), ${loadSeconds * 1000})`;

/** A client's container, and the IP address to which it sends requests. */
export interface Path {
  client: string;
  address: string;
}

async function nodeIn(engine: TestEngine, container: string): Promise<string[]> {
  const pid = await docker(engine, 'inspect', '--format={{.State.Pid}}', container);
  return ['--target', pid, '--net', process.execPath, '-e'];
}

export interface ServicePath extends Path {
  /** Another container on the client's node. */
  neighbor: string;
}

/** Compares paths to the server in the container `server` with two containers on a Docker network. */
export async function requestRates(
  engine: TestEngine,
  server: string,
  paths: Record<string, ServicePath>,
): Promise<void> {
  await docker(engine, 'network', 'create', '--subnet=10.200.0.0/24', 'bench');
  const address = '10.200.0.2';
  const plainServer = await dockerRun(engine, '--network=bench', `--ip=${address}`);
  const plain = { client: await dockerRun(engine, '--network=bench'), address };
  const servers = [];
  for (const container of [server, plainServer]) {
    const child = spawn('nsenter', [...(await nodeIn(engine, container)), httpServer]);
    servers.push(child);
    await once(child.stdout, 'data');
  }
  const rate = async ({ client, address }: Path, keepAlive: boolean) =>
    Number((await run('nsenter', [...(await nodeIn(engine, client)), httpClient, address, String(keepAlive)])).stdout);
  try {
    for (const [name, path] of Object.entries(paths)) {
      // kube-proxy may not have the Service yet. An early attempt leaves a conntrack entry without DNAT, which later
      // rejects connections from the same source port, so the measured client must not make it.
      const probe = { ...path, client: path.neighbor };
      const deadline = performance.now() + 30_000;
      const retryUntilDeadline = (cause: unknown) => {
        if (performance.now() > deadline) throw new Error(`the Service does not respond: ${name}`, { cause });
        return false;
      };
      let responds = false;
      while (!responds) responds = await rate(probe, true).then(() => true, retryUntilDeadline);
      for (const keepAlive of [true, false]) {
        const rates = { own: [] as number[], plain: [] as number[] };
        for (let i = 0; i < rounds; i++) {
          rates.plain.push(await rate(plain, keepAlive));
          rates.own.push(await rate(path, keepAlive));
        }
        const [own, other] = [median(rates.own), median(rates.plain)];
        const title = `Service  ${name}, ${keepAlive ? 'keep-alive' : 'a connection each'}`;
        const ratio = `${(own / other).toFixed(2)}x (aim: at least 0.8x)`;
        console.log(`${title}: ${own.toFixed(0)} requests/s; a Docker network ${other.toFixed(0)}: ${ratio}`);
      }
    }
  } finally {
    for (const child of servers) child.kill();
  }
}
