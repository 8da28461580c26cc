// npm run etcd: three members in one process, called over HTTP, killed with SIGKILL during writes and restarted on the
// same data.

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { systemRandom } from '../../../src/base/env/system-random.ts';
import { createEtcdClient } from '../../../src/kubernetes/etcd/client/index.ts';

const clock = new ScaledClock();
let running: ChildProcess | undefined;
const directories: string[] = [];

/** Starts the command on free ports; resolves with its endpoints. */
async function start(...args: string[]): Promise<string[]> {
  const child = spawn(process.execPath, ['src/cli/main.ts', 'etcd', '--client-port=0', ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  running = child;
  let output = '';
  for await (const chunk of child.stdout) {
    output += String(chunk);
    const line = /serving the etcd v3 JSON API at (.*)\n/.exec(output);
    if (line?.[1]) return line[1].split(', ');
  }
  throw new Error(`it ended: ${output}`);
}

function end(signal: 'SIGKILL' | 'SIGTERM'): Promise<number | null> {
  const child = running as ChildProcess;
  running = undefined;
  return new Promise((resolve) => {
    child.once('exit', (code) => resolve(code));
    child.kill(signal);
  });
}

async function temporary(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'etcd-cli-'));
  directories.push(directory);
  return directory;
}

afterEach(async () => {
  if (running) await end('SIGKILL');
  for (const directory of directories.splice(0)) await rm(directory, { recursive: true, force: true });
});

const post = async (url: string, body: unknown) => {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
  return { response, body: (await response.json()) as Record<string, unknown> };
};
const b64 = (text: string) => Buffer.from(text).toString('base64');

test('serves the gateway on consecutive members, and answers with a length', async () => {
  const endpoints = await start('--members=3');
  expect(endpoints.length).toBe(3);
  const put = await post(`${endpoints[0]}/v3/kv/put`, { key: b64('a'), value: b64('1') });
  expect(put.response.status).toBe(200);
  expect(Number(put.response.headers.get('content-length'))).toBeGreaterThan(20);
  const got = await post(`${endpoints[2]}/v3/kv/range`, { key: b64('a') });
  expect((got.body['kvs'] as { value: string }[])[0]?.value).toBe(b64('1'));
  const { body } = await post(`${endpoints[1]}/v3/cluster/member/list`, {});
  expect((body['members'] as { name: string }[]).map(({ name }) => name).sort()).toEqual([
    'etcd-1',
    'etcd-2',
    'etcd-3',
  ]);
  expect(await end('SIGTERM')).toBe(0);
}, 60_000);

/** Runs the command and returns its exit code and the first line of its error. */
function fail(...args: string[]): Promise<[number | null, string]> {
  const child = spawn(process.execPath, ['src/cli/main.ts', 'etcd', ...args]);
  let output = '';
  child.stderr.on('data', (chunk) => {
    output += String(chunk);
  });
  return new Promise((resolve) => child.once('exit', (code) => resolve([code, output.split('\n')[0] ?? ''])));
}

test('two processes never share a data directory; what cannot start says why and exits', async () => {
  const directory = await temporary();
  await start('--members=1', `--data-dir=${directory}`);
  const { pid } = running as ChildProcess;
  expect(await fail('--client-port=0', '--members=1', `--data-dir=${directory}`)).toEqual([
    1,
    `etcd: --data-dir=${directory} is in use by process ${pid}`,
  ]);
  // SIGKILL leaves a stale lock file.
  await end('SIGKILL');
  await start('--members=1', `--data-dir=${directory}`);
  expect(await end('SIGTERM')).toBe(0);
  expect(await fail('--members=0')).toEqual([2, expect.stringContaining('--members must be a whole number')]);
}, 60_000);

test('acknowledged writes survive a kill and restart, and a snapshot restores a new cluster', async () => {
  const directory = await temporary();
  const acknowledged = new Map<string, number>();
  for (let round = 1; round <= 2; round++) {
    const endpoints = await start('--members=3', `--data-dir=${directory}`);
    let writing = true;
    const writers = Array.from({ length: 8 }, async (_, writer) => {
      const client = createEtcdClient({ endpoints, fetch, clock, random: systemRandom });
      for (let i = 0; writing; i++) {
        const key = `${round}/${writer}/${i}`;
        try {
          acknowledged.set(key, (await client.put(key, key.repeat(20))).revision);
        } catch {
          return;
        }
      }
    });
    for (const enough = acknowledged.size + 30; acknowledged.size < enough;)
      await new Promise((resolve) => setTimeout(resolve, 20));
    await end('SIGKILL');
    writing = false;
    await Promise.all(writers);
  }
  const endpoints = await start('--members=3', `--data-dir=${directory}`);
  const client = createEtcdClient({ endpoints, fetch, clock, random: systemRandom });
  const { kvs } = await client.range({ key: '0', rangeEnd: '9' });
  const held = new Map(kvs.map((kv) => [kv.key, kv]));
  for (const [key, revision] of acknowledged) {
    expect(held.get(key)?.modRevision).toBe(revision);
    expect(held.get(key)?.value).toBe(key.repeat(20));
  }
  const response = await fetch(`${endpoints[0]}/v3/maintenance/snapshot`, { method: 'POST' });
  const lines = (await response.text()).trim().split('\n');
  await end('SIGTERM');

  const other = await temporary();
  const file = join(other, 'backup');
  await writeFile(
    file,
    lines
      .map((line) => Buffer.from((JSON.parse(line) as { result: { blob: string } }).result.blob, 'base64').toString())
      .join(''),
  );
  const restored = await start('--members=1', `--data-dir=${join(other, 'data')}`, `--restore=${file}`);
  const again = createEtcdClient({ endpoints: restored, fetch, clock, random: systemRandom });
  expect((await again.range({ key: '0', rangeEnd: '9' })).kvs).toEqual(kvs);
}, 120_000);

test('-h prints the usage and exits', () => {
  const help = execFileSync(process.execPath, ['src/cli/main.ts', 'etcd', '-h']);
  expect(String(help)).toContain('Usage:\n  drydock etcd ');
});
