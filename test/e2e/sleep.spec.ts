// The computer sleeps: afterwards the date returns to the real one, and the cluster carries on.

import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from '@playwright/test';
import { ok, openWith, webManifest } from './drydock.ts';
import { test } from './fixtures.ts';

/** Longer than a leader's Lease. */
const sleepMs = 20_000;

test('after a sleep, the cluster and its pods have the real date, without an election or a restart', async ({
  browser,
}) => {
  test.skip(process.platform === 'win32', 'needs SIGSTOP');
  test.setTimeout(360_000);
  const page = await openWith(browser, webManifest, 'web');
  const state = async () => [
    await ok(page, 'get leases -n kube-system -o jsonpath={..holderIdentity}{..leaseTransitions}'),
    await ok(page, 'get pods -A -o jsonpath={..metadata.uid}{..restartCount}'),
    await page.evaluate(async () => (await window.drydock.cluster?.debugRaft?.('etcd-1', {}))?.term),
  ];
  const before = await state();

  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  const renderers = processInfo.filter(({ type }) => type === 'renderer');
  for (const { id } of renderers) process.kill(id, 'SIGSTOP');
  await sleep(sleepMs);
  for (const { id } of renderers) process.kill(id, 'SIGCONT');

  const lagOf = async (date: Promise<number>) => Math.abs((await date) - Date.now());
  const inPod = async () => Number(await ok(page, 'exec deployment/web -- date +%s')) * 1000;
  const ofNewObject = async () =>
    Date.parse(await ok(page, 'create configmap now --dry-run=server -o jsonpath={..creationTimestamp}'));
  for (const date of [ofNewObject, inPod])
    await expect.poll(() => lagOf(date()), { timeout: 60_000 }).toBeLessThan(sleepMs / 4);
  // Long enough for an expired Lease to be noticed.
  await page.evaluate(() => window.drydock.cluster?.clock.fastForward(10_000));
  expect(await state()).toEqual(before);
  await page.close();
});
