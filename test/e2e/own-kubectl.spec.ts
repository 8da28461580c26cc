// The user's real kubectl on the in-page cluster, through the local server, with Linux nodes, a Docker host and a real
// etcd.

import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { noEngine, startTestEngine, type TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import { hasRealEtcd, startRealEtcd } from '../support/real-etcd.ts';
import { bridged } from './bridged.ts';
import { choose, patiently as expect } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson, goToHash } from './lessons.ts';
import { withoutLinux } from './options.ts';

test.describe.configure({ mode: 'serial' });
test.setTimeout(600_000);
const { binary, folder, env, kubectl, refusal, ...server } = bridged();
let host: TestEngine | undefined;
let page: Page;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  if (!noEngine) host = await startTestEngine();
  page = await browser.newPage();
  await server.open(page, host ? [host.socketPath, `${folder}/off.sock`] : []);
});
test.afterAll(async () => {
  await page?.close();
  server.close();
  await host?.stop();
});

test('applies, waits, runs commands, copies files and forwards ports', async () => {
  await kubectl('run', 'web', '--image=nginx', '--port=80');
  await kubectl('wait', '--for=condition=Ready', 'pod/web', '--timeout=55s');
  await expect(page.getByRole('button', { name: /^Pod web\b/ })).toBeVisible();
  expect(await kubectl('exec', 'web', '--', 'uname', '-s')).toBe('Linux\n');
  writeFileSync(join(folder, 'index.html'), 'from my own disk');
  await kubectl('cp', join(folder, 'index.html'), 'web:/usr/share/nginx/html/index.html');
  // a pod without a readiness probe is Ready before its server listens
  await expect
    .poll(() => kubectl('exec', 'web', '--', 'curl', '-s', 'localhost').catch(() => ''), { timeout: 60_000 })
    .toBe('from my own disk');
  const forward = spawn(binary, ['port-forward', 'pod/web', ':80'], { env });
  try {
    let said = '';
    for (const output of [forward.stdout, forward.stderr])
      output.on('data', (text) => {
        said += text;
      });
    await expect.poll(() => said).toContain('Forwarding from 127.0.0.1:');
    const port = /127\.0\.0\.1:(\d+)/.exec(said)?.[1];
    const page = await fetch(`http://127.0.0.1:${port}/`).catch((error) =>
      Promise.reject(new Error(`${error}: ${said}`)),
    );
    expect(await page.text()).toBe('from my own disk');
  } finally {
    forward.kill();
  }
  await kubectl('cp', 'web:/etc/hostname', join(folder, 'hostname'));
  expect(readFileSync(join(folder, 'hostname'), 'utf8')).toBe('web\n');
});

test('a Docker host becomes a node, with connectivity to and from the others', async () => {
  test.skip(noEngine !== undefined, noEngine);
  await page.getByRole('button', { name: 'External clients' }).click();
  await expect(page.getByRole('menuitem', { name: /Add a Docker host/ })).toHaveCount(2);
  await page.getByRole('menuitem', { name: `Docker Engine at ${host?.socketPath}` }).click();
  await expect.poll(() => kubectl('get', 'nodes').catch(() => ''), { timeout: 120_000 }).toMatch(/node-3 +Ready/);
  const serve = 'mkdir /www && echo from Docker >/www/index.html && exec httpd -f -p 80 -h /www';
  const on = (nodeName: string) =>
    `--overrides=${JSON.stringify({ spec: { nodeName, terminationGracePeriodSeconds: 0 } })}`;
  const docked = ['--image=busybox', '--image-pull-policy=Never', on('node-3')];
  await kubectl('run', 'docked', '--labels=run=both', ...docked, '--command', '--', 'sh', '-c', serve);
  await kubectl('run', 'plain', '--labels=run=both', '--image=nginx', on('node-1'));
  await kubectl('expose', 'pod', 'plain', '--name=both', '--port=80', '--type=NodePort');
  for (const name of ['docked', 'plain'])
    await expect.poll(() => kubectl('get', 'pod', name).catch(() => ''), { timeout: 120_000 }).toContain('1/1');

  const read = (path: string, what: string) => kubectl('get', what, '-o', `jsonpath={${path}}`);
  const port = await read('.spec.ports[0].nodePort', 'service/both');
  const addressOf = (node: string) => read('.status.addresses[?(@.type=="InternalIP")].address', `node/${node}`);
  const places = ['both 80', `${await addressOf('node-1')} ${port}`, `${await addressOf('node-3')} ${port}`];
  // Debian's static busybox cannot wget
  const commands = {
    plain: (at: string) => `curl -s -m 20 http://${at.replace(' ', ':')}/`,
    docked: (at: string) => `printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 20 ${at}`,
  };
  for (const [from, command] of Object.entries(commands)) {
    for (const at of places) {
      const answers = new Set<string>();
      const ask = async () => {
        const said = await kubectl('exec', from, '--', 'sh', '-c', command(at)).catch(() => '');
        for (const [known] of said.matchAll(/from Docker|Welcome to nginx/g)) answers.add(known);
        return answers.size;
      };
      await expect.poll(ask, { message: `${from} asks ${at}`, timeout: 180_000 }).toBe(2);
    }
  }

  const containers = async () =>
    (await host?.docker.json<unknown[]>('GET', '/containers/json', { query: { all: true } }))?.length;
  expect(await containers()).toBeGreaterThan(1);
  await page.getByRole('button', { name: 'External clients' }).click();
  await page.getByRole('menuitem', { name: 'Remove node-3' }).click();
  await expect.poll(containers, { timeout: 60_000 }).toBe(0);
});

test('objects migrate to a real etcd and back', async () => {
  test.skip(!hasRealEtcd(), 'there is no etcd on this machine');
  const etcd = await startRealEtcd();
  try {
    const [endpoint = ''] = etcd.endpoints;
    const keys = async () => {
      const body = JSON.stringify({
        key: btoa('/registry/configmaps/default/'),
        range_end: btoa('/registry/configmaps/default0'),
      });
      const answer = await fetch(`${endpoint}/v3/kv/range`, { method: 'POST', body });
      const { kvs = [] } = (await answer.json()) as { kvs?: { key: string }[] };
      return kvs.map(({ key }) => atob(key).split('/').at(-1));
    };
    const dialog = page.getByRole('dialog', { name: 'Sandboxes' });
    /** Waits for the reload: an earlier write could be stored but lose its response. */
    const moveAndCreate = async (button: string, name: string) => {
      await Promise.all([
        page.waitForEvent('load', { timeout: 120_000 }),
        dialog.getByRole('button', { name: button }).click(),
      ]);
      await expect
        .poll(() => kubectl('create', 'configmap', name).catch(() => ''), { timeout: 120_000 })
        .toContain('created');
    };
    await kubectl('create', 'configmap', 'before');
    await choose(page, 'Menu', 'Sandboxes');
    await dialog.getByText('Use an external etcd').click();
    await dialog.getByLabel('etcd.external.endpoints').fill('http://127.0.0.1:9');
    await dialog.getByRole('button', { name: 'Move to external etcd' }).click();
    await expect(dialog.getByRole('alert')).toContainText('http://127.0.0.1:9 is not responding');
    await dialog.getByLabel('etcd.external.endpoints').fill(endpoint);
    await moveAndCreate('Move to external etcd', 'there');
    expect(await keys()).toEqual(expect.arrayContaining(['before', 'there']));
    await page.getByRole('button', { name: /^etcd-1/ }).click();
    await expect(page.getByText('The connection to the external etcd')).toBeVisible();
    await expect(page.getByRole('button', { name: 'Kill' })).toHaveCount(0);

    await choose(page, 'Menu', 'Sandboxes');
    await moveAndCreate('Move back', 'back');
    expect(await kubectl('get', 'configmaps', '-o', 'name')).toMatch(/before[\s\S]*there/);
    expect(await keys()).not.toContain('back');
  } finally {
    await etcd.stop();
  }
});

test("moves into a lesson's cluster and back, with one click each", async () => {
  const pods = () => kubectl('get', 'pods', '-o', 'name').catch(() => '');
  const moveHere = () => page.getByRole('button', { name: 'Use my kubectl here' }).click();
  await withoutLinux(page);
  await enterLesson(page, () => goToHash(page, '#lesson/connection-refused'));
  await moveHere();
  await expect.poll(pods).toContain('pod/checkout');
  await kubectl('patch', 'service', 'checkout', '-p', '{"spec":{"selector":{"version":"v2"}}}');
  await expect(page.getByRole('list', { name: 'Tasks' })).toContainText('(passed)');

  await page.unrouteAll();
  await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Back to my sandbox' }).click()]);
  await moveHere();
  await expect.poll(pods).toContain('pod/web');
});

test('survives a reload, and disconnects with one click', async () => {
  await page.reload();
  await expect.poll(() => kubectl('get', 'pods').catch(() => ''), { timeout: 60_000 }).toContain('web');
  await page.getByRole('button', { name: 'External clients' }).click();
  await expect(page.getByRole('menuitem', { name: /kubectl v1/ })).toBeVisible();
  await page.getByRole('menuitem', { name: /Disconnect/ }).click();
  await expect.poll(() => refusal('get', 'pods')).toContain('which this context uses, is not open');
});
