// npm run bench -- library [--rounds=5] [--further=20]: the time until a cluster has accepted its first write, in a new
// process and for each further cluster of that process, and its memory. Beside it, etcd and kube-apiserver are started
// as envtest does. All take turns, so that they meet the same load. The library is bundled as for the package.
//
// In real time, this process sends the write over a new HTTPS connection, as it does to kube-apiserver.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { bundle } from '../../scripts/lib/bundle.mjs';
import { buildCommand } from '../../scripts/lib/command.mjs';
import type { ClusterOptions } from '../../types/cluster.d.ts';
import { configMap, configMaps } from './apiserver-objects.ts';
import { findPrograms, startEnvtest } from './envtest.ts';
import { median } from './median.ts';
import { call, usage } from './served.ts';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, further: { type: 'string', default: '20' } },
});

/** Times in ms, and the resident MiB with the first cluster. */
interface Result {
  first: number;
  further: number;
  memory: number;
}

function expectCreated(code: number): void {
  if (code !== 201) throw new Error(`the first write got the status ${code}`);
}

async function write(port: number, token: string): Promise<void> {
  const client: Parameters<typeof call>[0] = { port, token, idle: [] };
  expectCreated((await call(client, 'POST', configMaps, configMap('first'))).code);
  for (const connection of client.idle) connection.close();
}

/** A further cluster costs envtest as much as the first. */
async function measureEnvtest(binary: string): Promise<Result> {
  const began = performance.now();
  const server = await startEnvtest(binary);
  try {
    await write(server.port, server.token);
    const first = performance.now() - began;
    return { first, further: first, memory: server.memory() };
  } finally {
    await server.stop();
  }
}

using folder = mkdtempDisposableSync(join(tmpdir(), 'drydock-bench-'));
await buildCommand(join(folder.path, 'cli'), { headless: true });
const library = pathToFileURL(join(folder.path, 'cli', 'cluster.mjs')).href;
// Bundled, because stripping its types would add to the start of its process.
const user = await bundle('test/bench/library-user.ts');

async function measureLibrary(options: ClusterOptions, compileCache?: string): Promise<Result> {
  let began = performance.now();
  const child = spawn(process.execPath, [user, library, JSON.stringify(options)], {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { ...process.env, NODE_COMPILE_CACHE: compileCache },
  });
  const exited = once(child, 'exit');
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  async function nextLine(): Promise<string> {
    const { value, done } = await lines.next();
    if (done) throw new Error("the library's process has ended");
    return value;
  }
  async function untilWritten(): Promise<number> {
    const line = await nextLine();
    if (options.time === 'virtual') expectCreated(Number(line));
    else {
      const kubeconfig = readFileSync(line, 'utf8');
      await write(Number(/server: .*:(\d+)/.exec(kubeconfig)?.[1]), /token: "?(\w+)/.exec(kubeconfig)?.[1] ?? '');
    }
    return performance.now() - began;
  }
  async function stop(): Promise<void> {
    child.stdin.write('stop\n');
    await nextLine();
  }

  const first = await untilWritten();
  const { memory } = usage({ child });
  await stop();
  const further: number[] = [];
  while (further.length < Number(values.further)) {
    began = performance.now();
    child.stdin.write('start\n');
    further.push(await untilWritten());
    await stop();
  }
  child.stdin.end();
  await exited;
  return { first, further: median(further), memory };
}

const found = findPrograms();
const compileCache = join(folder.path, 'compile-cache');
const subjects = new Map<string, () => Promise<Result>>([
  ['real time', () => measureLibrary({})],
  ['real time, with NODE_COMPILE_CACHE', () => measureLibrary({}, compileCache)],
  ['real time, no controllers or nodes', () => measureLibrary({ controllers: [], nodes: 0 })],
  ['virtual time', () => measureLibrary({ time: 'virtual' })],
]);
if (found.missing === undefined) subjects.set('envtest', () => measureEnvtest(found.path));
else console.log(`envtest is skipped: ${found.missing}`);

const results = new Map([...subjects.keys()].map((name) => [name, [] as Result[]]));
// Round 0 is not counted. It fills the page cache and the compile cache.
for (let round = 0; round <= Number(values.rounds); round++) {
  for (const [name, measure] of subjects) {
    const result = await measure();
    if (round > 0) results.get(name)?.push(result);
  }
}

const medianOf = (name: string, figure: keyof Result) => median((results.get(name) ?? []).map((each) => each[figure]));
const row = (title: string, cells: string[]) => title.padEnd(36) + cells.map((cell) => cell.padStart(20)).join('');
function cell(name: string, figure: keyof Result, unit: string): string {
  const value = medianOf(name, figure);
  const ratio = medianOf('envtest', figure) / value;
  const hasRatio = name !== 'envtest' && !Number.isNaN(ratio);
  return `${value.toFixed(0)} ${unit}${hasRatio ? ` (${ratio.toFixed(1)}x)` : ''}`;
}

console.log(
  `medians of ${values.rounds} rounds, and how many times better than envtest; load ${loadavg()[0]?.toFixed(1)}`,
);
console.log(row('', ['new process', 'further cluster', 'memory']));
for (const name of subjects.keys())
  console.log(row(name, [cell(name, 'first', 'ms'), cell(name, 'further', 'ms'), cell(name, 'memory', 'MiB')]));
