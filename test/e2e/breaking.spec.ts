// Fault injection through the UI: the etcd leader, the leading controller manager, a partition, a node, and
// fast-forwarding.

import type { Locator, Page } from '@playwright/test';
import { apply, count, patiently as expect, kubectl, ok, openPage, waitFor, webManifest } from './drydock.ts';
import { test } from './fixtures.ts';
import { linuxInRelease } from './options.ts';

test.use(linuxInRelease);
test.describe.configure({ mode: 'serial' });
test.setTimeout(600_000);

let page: Page;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  page = await browser.newPage();
  await openPage(page);
  await apply(page, webManifest);
  await waitFor(page, 'get deployment web', (stdout) => /\s2\/2\s/.test(stdout), 240_000);
});
test.afterAll(() => page.close());

const inspector = () => page.getByRole('complementary', { name: 'Inspector' });
const press = (name: string) => inspector().getByRole('button', { name, exact: true }).click();
const fastForward = (ms: number) => page.evaluate((time) => window.drydock.cluster?.clock.fastForward(time), ms);
const leaseDuration = 15_000;

/** The array form retries while both the old and the new leader are shown. */
const expectNewLeader = (leader: Locator, former: string) =>
  expect(leader).toHaveText([new RegExp(`^(?!.*${former})`, 's')]);

/** A write to a failing member may be committed without being acknowledged. */
const write = (name: string) =>
  expect
    .poll(async () => (await kubectl(page, `create configmap ${name}`)).stderr, { timeout: 180_000 })
    .toMatch(/^$|already exists/);

test('killing the etcd leader elects another, and writes continue', async () => {
  const leader = page.getByRole('button', { name: /^etcd-\d leader/ });
  const before = ((await leader.textContent()) ?? '').trim().slice(0, 6);
  await ok(page, 'create configmap kept --from-literal=a=1');
  await leader.click();
  await press('Kill');
  await expect(page.getByText(`${before} is down`)).toBeVisible();
  await expectNewLeader(leader, before);
  await write('after');
  expect(await ok(page, 'get configmaps -o name')).toMatch(/configmap\/after.*configmap\/kept/s);
  await press('Start');
  await expect(page.getByRole('button', { name: new RegExp(`^${before} follower`) })).toBeVisible();
});

test('each fault scenario is reported and can be undone', async () => {
  const play = async (name: RegExp) => {
    await page.getByRole('button', { name: 'Faults', exact: true }).click();
    await page.getByRole('dialog').getByRole('button', { name }).click();
  };
  const broken = page.getByRole('list', { name: 'Active faults' });
  await play(/^Freeze etcd-\d/);
  await expect(broken).toContainText(/etcd-\d is frozen/);
  await write('thawed');
  await play(/Frozen etcd leader/);
  await expect(broken).toHaveCount(0);

  await play(/^Disrupt etcd-\d/);
  await expect(broken).toContainText(/etcd-\d has packet loss/);
  await write('repeated');
  await play(/Packet loss/);
  await expect(broken).toHaveCount(0);

  await play(/^Fill up etcd-\d/);
  await expect(broken).toContainText(/etcd-\d has a full disk/);
  await write('written');
  await play(/Full disk/);
  await expect(broken).toHaveCount(0);
  await expect(page.getByText('2 nodes ready', { exact: true })).toBeVisible();
  expect(await ok(page, 'get configmaps -o name')).toContain('configmap/written');

  await play(/^Break web/);
  await waitFor(page, 'get pods -l app=web --no-headers', (stdout) => /ErrImagePull|ImagePullBackOff/.test(stdout));
  expect(count(await ok(page, 'get pods -l app=web --no-headers'), /\s1\/1\s+Running\s/)).toBe(2);
  await play(/Bad image rollout/);
  await waitFor(
    page,
    'get pods -l app=web --no-headers',
    (stdout) => count(stdout, /\s1\/1\s+Running\s/) === 2 && count(stdout, /./) === 2,
  );
});

test('the leading controller manager: the standby takes over', async () => {
  const leader = page.getByRole('button', { name: /^manager-\d leader/ });
  const before = ((await leader.textContent()) ?? '').trim().slice(0, 9);
  await leader.click();
  await press('Kill');
  await fastForward(leaseDuration);
  await expectNewLeader(leader, before);
  await ok(page, 'create deployment later --image=busybox:1.36 -- sleep 3600');
  await waitFor(page, 'get deployment later', (stdout) => /\s1\/1\s/.test(stdout), 240_000);
  await press('Start');
  await expect(page.getByRole('button', { name: new RegExp(`^${before}`) })).not.toContainText('down', {
    timeout: 180_000,
  });
});

test('a partitioned node stops reporting, and recovers', async () => {
  await page.getByRole('button', { name: /^node-2/ }).click();
  await press('Cut network');
  await expect(page.getByRole('button', { name: /^node-2/ })).toContainText('partitioned');
  await page.getByRole('button', { name: '+1 min' }).click();
  await expect(page.getByRole('progressbar', { name: 'Fast-forwarding' })).toHaveCount(0, { timeout: 180_000 });
  await waitFor(page, 'get nodes', (stdout) => /node-2\s+NotReady/.test(stdout), 240_000);
  await press('Reconnect');
  await waitFor(page, 'get nodes', (stdout) => count(stdout, /\sReady\s/) === 2, 240_000);
});

test("a lost node's pods move after six minutes, while the other node's pods stay Ready", {
  tag: '@release',
}, async () => {
  await waitFor(page, 'get deployment web', (stdout) => /\s2\/2\s/.test(stdout), 240_000);
  const before = await ok(page, 'get pods -l app=web -o wide --no-headers');
  const stays = before
    .split('\n')
    .find((line) => line.includes('node-1'))
    ?.split(/\s+/)[0] as string;
  expect(before).toContain('node-2');
  await page.getByRole('button', { name: /^node-2/ }).click();
  await press('Kill');
  await expect(page.getByText('node-2 is down')).toBeVisible();
  const watch = page.evaluate(async (name) => {
    const seen = new Set<string>();
    while (!(window as { enough?: boolean }).enough) {
      const answer = await window.drydock.kubectl(
        `get pod ${name} -o jsonpath='{.status.conditions[?(@.type=="Ready")].status}/{.status.containerStatuses[0].restartCount}'`,
      );
      seen.add(answer.stdout);
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
    return [...seen];
  }, stays);
  for (const button of ['+1 min', '+5 min']) {
    await page.getByRole('button', { name: button }).click();
    await expect(page.getByRole('progressbar', { name: 'Fast-forwarding' })).toHaveCount(0, { timeout: 180_000 });
  }
  await waitFor(page, 'get nodes', (stdout) => /node-2\s+NotReady/.test(stdout), 240_000);
  await waitFor(
    page,
    'get pods -l app=web -o wide --no-headers',
    (stdout) => count(stdout, /\s1\/1\s+Running\s.*node-1/) === 2,
    240_000,
  );
  await page.evaluate(() => {
    (window as { enough?: boolean }).enough = true;
  });
  expect(await watch).toEqual(['True/0']);
  await press('Start');
  await waitFor(page, 'get nodes', (stdout) => count(stdout, /\sReady\s/) === 2, 240_000);
  await waitFor(page, 'get pods -l app=web --no-headers', (stdout) => count(stdout, /\sRunning\s/) === 2, 240_000);
});

test("load on a Service raises its pods' usage, and the autoscaler sees it", { tag: '@release' }, async () => {
  await ok(page, 'autoscale deployment web --min=2 --max=3 --cpu=10%');
  await page.getByRole('button', { name: /^svc web/ }).click();
  await inspector().getByRole('slider', { name: 'Load' }).press('End');
  await expect(
    page.getByText(/Service web is under a load of 50 requests per second\. Responses: [1-9]/),
  ).toBeVisible();
  await waitFor(page, 'get deployment web', (stdout) => /\s\d\/3\s/.test(stdout), 240_000);
  await page.getByRole('button', { name: 'Stop load' }).click();
  await expect(page.getByRole('button', { name: 'Stop load' })).toHaveCount(0);
});
