// `drydock whatif`, as a checkout runs it.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import { manifestText } from '../experiments/whatif/testing/files.ts';
import { deployment, service, spreadOverNodes, statefulSet } from '../experiments/whatif/testing/scenarios.ts';

const slow = { timeout: 240_000 };
const cwd = mkdtempSync(join(tmpdir(), 'drydock-whatif-'));
afterAll(() => rmSync(cwd, { recursive: true }));

mkdirSync(join(cwd, 'app/network'), { recursive: true });
writeFileSync(
  join(cwd, 'app/web.yaml'),
  manifestText([deployment('web', { replicas: 3, pod: spreadOverNodes('web') })]),
);
writeFileSync(join(cwd, 'app/network/web.json'), manifestText([service('web')]));
const oneReplica = manifestText([deployment('web'), service('web')]);

function start(args: string[], input: string) {
  const child = spawn(process.execPath, [resolve('scripts/drydock.mjs'), 'whatif', ...args], { cwd });
  child.stdin.end(input);
  return child;
}

async function drydock(args: string[], input = '') {
  const child = start(args, input);
  const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  return { stdout, stderr, code };
}

test('exits with 0 for a folder whose application survives', slow, async () => {
  const { stdout, ...rest } = await drydock(['-Rf', 'app', '--seeds=1', '-o', 'json']);
  expect(rest).toEqual({ code: 0, stderr: '' });
  const nodes = ['node-1', 'node-2', 'node-3'];
  expect(JSON.parse(stdout)).toMatchObject({ version: 1, result: 'survives', nodes, services: [{ name: 'web' }] });
});

test('exits with 1 for a Service that goes down, also if the reader has left', slow, async () => {
  const child = start(['-f', '-', '--seeds=1', '--nodes=2'], oneReplica);
  child.stdout.destroy();
  const [stderr, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
});

test('exits with 1 if a Service could not be modelled', slow, async () => {
  const result = await drydock(['-f', '-', '--seeds=1', '--nodes=1'], manifestText([service('web')]));
  expect(result).toMatchObject({ code: 1, stderr: '', stdout: expect.stringContaining('Inconclusive') });
});

test('exits with 0 if only an accepted StatefulSet is stuck', slow, async () => {
  const input = manifestText([statefulSet('db', { replicas: 3, pod: spreadOverNodes('db') }), service('db')]);
  const { code, stdout } = await drydock(['-f', '-', '--seeds=1', '--accept=sts/db', '-o', 'json'], input);
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    result: 'accepted',
    accepted: [{ kind: 'StatefulSet', namespace: 'default', name: 'db' }],
    summary: expect.stringContaining('StatefulSet db (gets stuck)'),
  });
});

test.each([
  [[], '', '-f is required'],
  [['-f', ''], '', '-f needs a file'],
  [['-f', 'app', '--fast'], '', 'unknown flag: --fast'],
  [['-f', 'absent.yaml'], '', 'the path "absent.yaml" does not exist'],
  [['-f', '-', '-f', 'app'], '', 'standard input has no objects'],
  [['-f', 'app', '--nodes=100'], '', 'the limit is 30. See'],
  [['-f', '-'], oneReplica.replace('"replicas"', '"copies\\u001b"'), 'unknown field'],
])('exits with 2 and one line for %j', slow, async (args, input, message) => {
  const { code, stdout, stderr } = await drydock(args, input);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toMatch(/^drydock whatif: \P{Cc}+\n$/u);
  expect(stderr).toContain(message);
});
