// With several URLs, the terminal's curl and wget send the same requests and write the same files as the real ones.

import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { openTerminal } from '../../../src/tools/helm/testing/terminal.ts';

const absent = ['bash', 'curl', 'wget'].find((name) => spawnSync(name, ['--version']).error);
const requests: string[] = [];

function respond(method: string, path: string, body: string, header: (name: string) => unknown): Response {
  requests.push(JSON.stringify([method, path, body, header('authorization') ?? null]));
  if (path === '/missing') return new Response('no\n', { status: 404 });
  if (path === '/moved') return new Response('', { status: 302, headers: { location: '/a' } });
  return new Response(`at ${path}\n`);
}

const server = createServer(async (request, response) => {
  const body = (await request.toArray()).join('');
  const reply = respond(request.method ?? '', request.url ?? '', body, (name) => request.headers[name]);
  response.writeHead(reply.status, Object.fromEntries(reply.headers)).end(await reply.text());
});

async function runReal(line: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'drydock-curl-'));
  const env = { PATH: process.env['PATH'], U: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const stdout = await new Promise((resolve) =>
    execFile('bash', ['-c', line], { cwd, env }, (_, text) => resolve(text)),
  );
  rmSync(cwd, { recursive: true });
  return { stdout, requests: requests.splice(0) };
}

async function runOurs(line: string) {
  const terminal = openTerminal(
    {},
    {
      fetch: async () => Response.json({ items: [] }),
      async web(url, init) {
        const request = new Request(url, init);
        const path = url.replace('http://files.example', '');
        return respond(request.method, path, await request.text(), (name) => request.headers.get(name));
      },
    },
  );
  const { stdout, stderr } = await terminal.run(`mkdir work; cd work; U=http://files.example; ${line}`);
  return { stdout, stderr, requests: requests.splice(0) };
}

skipIf(absent && `${absent} is not installed`).describe('several URLs', () => {
  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening').then(() => {}));
  afterAll(() => void server.close());

  test.for([
    'curl -s $U/a $U/b $U/a',
    'curl -s --url $U/a $U/b --url $U/c',
    'curl -s -o one $U/a $U/b',
    'curl -s $U/a $U/b $U/c -o one -O',
    'curl -s -o - -o two $U/a $U/b',
    'curl -s -o one -o two $U/a',
    'curl -s --remote-name-all $U/a $U/b',
    String.raw`curl -s -o /dev/null -w '%{http_code} %{size_download} %{exitcode}\n' $U/a $U/missing $U/b`,
    'curl -sf $U/missing $U/a',
    'curl -sf $U/a $U/missing',
    'curl -sf --fail-early $U/a $U/missing $U/b',
    'curl -sL -u me:secret -d x=1 $U/moved $U/b',
    'curl -sG -d x=1 $U/a $U/b',
    'curl -s -D heads $U/a $U/missing; grep -c HTTP heads; rm heads',
    'curl -s "$U/{a,b}[08-10]" "$U/[a-e:2]"',
    'curl -s -o "#2-#1" "$U/{a,b}[1-2]" $U/c',
    'curl -sg "$U/[1-2]"',
    'curl -s "$U/[2-1]"',
    'wget -q $U/a $U/b $U/a',
    'wget -qO- $U/a $U/b',
    'wget -qO all $U/a $U/missing $U/b || echo failed',
    'wget -q $U/missing $U/b || echo failed',
    'wget -qO- "$U/[1-2]"',
  ])('%s', async (command) => {
    const line = `${command}; echo "exit $?"; for file in $(ls); do echo "$file:"; cat $file; done`;
    const real = await runReal(line);
    expect(await runOurs(line)).toMatchObject(real);
  });
});
