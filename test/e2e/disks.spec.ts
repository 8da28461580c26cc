// Volumes outlive pods, nodes and reloads. Each StatefulSet pod appends to a ledger and logs a line only after syncing
// it. Pods, a node and the page are killed during writes, and no logged line may be lost.

import { expect, type Page } from '@playwright/test';
import { apply, count, kubectl, ok, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

test.setTimeout(900_000);

const script = [
  'i=$(tail -n 1 /data/ledger 2> /dev/null || echo 0)',
  'while true; do i=$((i+1)); echo $i >> /data/ledger; sync /data/ledger && echo $i; sleep 0.1; done',
].join('; ');
const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ledger
spec:
  serviceName: ledger
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: ledger}
  template:
    metadata:
      labels: {app: ledger}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: main
        image: busybox:1.37
        command: [sh, -c, '${script}']
        volumeMounts:
        - {name: data, mountPath: /data}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 100Mi
`;
const members = ['ledger-0', 'ledger-1'];

const running = (page: Page) =>
  waitFor(page, 'get pods -l app=ledger', (stdout) => count(stdout, /1\/1\s+Running/) === members.length, 300_000);

/** The last line that a member is known to have synced. */
async function said(page: Page, member: string): Promise<number> {
  const stdout = await waitFor(page, `logs ${member} --tail=1`, (text) => /^\d+\n$/.test(text), 60_000);
  return Number(stdout);
}

test('synced data survives losing pods, a node and the page', async ({ page }) => {
  await openPage(page);
  await apply(page, manifest);
  await running(page);
  expect(count(await ok(page, 'get pvc'), /data-ledger-\d\s+Bound\s+pvc-\S+\s+100Mi\s+RWO\s+standard/)).toBe(2);
  const least = new Map<string, number>();
  const note = async () => {
    for (const member of members) least.set(member, await said(page, member));
  };
  /** Every ledger is intact and has every acknowledged entry. */
  const check = async () => {
    await running(page);
    for (const member of members) {
      // the pod's status can predate the restart of its node
      const whole = await waitFor(
        page,
        `exec ${member} -- awk '$1 != NR {bad++} END {print NR, bad+0}' /data/ledger`,
        Boolean,
      );
      const [lines = 0, bad] = whole.trim().split(' ').map(Number);
      expect(bad, member).toBe(0);
      expect(lines, member).toBeGreaterThanOrEqual(least.get(member) ?? 0);
    }
  };

  await note();
  await ok(page, 'delete pod ledger-0 --force --grace-period=0');
  await waitFor(page, 'get pod ledger-0', (stdout) => /1\/1\s+Running/.test(stdout), 300_000);
  await check();

  await note();
  const node = await ok(page, 'get pod ledger-1 -o jsonpath={.spec.nodeName}');
  await page.evaluate((name) => {
    const faults = window.drydock.cluster?.faults;
    faults?.kill(name);
    faults?.start(name);
  }, node);
  await waitFor(
    page,
    `get pod ledger-1 -o jsonpath={.status.containerStatuses[0].restartCount}`,
    (text) => Number(text) > 0,
    300_000,
  );
  await check();

  await note();
  const machines = () => ok(page, 'get nodes -o jsonpath={..machineID}');
  const before = await machines();
  expect(new Set(before.match(/[0-9a-f]{32}/g)).size).toBe(2);
  await page.reload();
  await page.waitForFunction(() => 'drydock' in window);
  await waitFor(page, 'get nodes', (stdout) => count(stdout, /\sReady\s/) === 2, 300_000);
  await expect.poll(async () => (await kubectl(page, 'exec ledger-0 -- true')).exitCode, { timeout: 300_000 }).toBe(0);
  await expect.poll(async () => (await kubectl(page, 'exec ledger-1 -- true')).exitCode, { timeout: 300_000 }).toBe(0);
  await check();
  expect(await machines()).toBe(before);
});
