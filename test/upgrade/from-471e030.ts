// What a learner stores with the old release, and what the current one must show.

import type { Page } from 'puppeteer-core';
import { click, clickAndLoad, expect, openLink, shell, shows, visit } from './tab.ts';

const binary = 'H4sA//6AAAEC';
const podWithVolume = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: db}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  containers: [{name: main, image: busybox, command: [sleep, '9999'], volumeMounts: [{name: db, mountPath: /db}]}]
  volumes: [{name: db, persistentVolumeClaim: {claimName: db}}]`;

type Name = 'aside' | 'main' | 'preset';

const log = (text: string) => console.log(`  ${Math.round(process.uptime())} s: ${text}`);
const legacyKeys = (page: Page) =>
  page.evaluate(() => Object.keys(localStorage).filter((key) => /drydock\/file(-binary)?\//.test(key)));

async function writeWork(page: Page, name: Name): Promise<void> {
  await shell(page, `mkdir -p app; echo '${name} 🌊' > notes.txt; echo ${binary} | base64 -d > app/chart.tgz`);
  await shell(page, `kubectl apply -f - <<END\n${podWithVolume}\nEND`);
  await shell(page, `kubectl exec db -- sh -c 'echo ${name} > /db/data; sync'`);
  log(`${name}: wrote files and a volume`);
}

export async function checkWork(page: Page, name: Name): Promise<void> {
  await shell(page, 'cat notes.txt; base64 app/chart.tgz', `${name} 🌊\n${binary}\n`);
  await shell(page, 'kubectl exec db -- cat /db/data', `${name}\n`);
  log(`${name}: files and volume are intact`);
}

async function checkProgress(page: Page): Promise<void> {
  await click(page, 'Lessons');
  await shows(page, /Controllers and reconciliation[^·]*· 1 of \d+ tasks/);
}

async function switchTo(page: Page, title: string): Promise<void> {
  await click(page, 'Menu');
  await click(page, 'Sandboxes');
  await clickAndLoad(page, `Open: ${title}`);
}

/** In the old release. */
export async function writeProfile(page: Page, url: string): Promise<void> {
  await click(page, 'Menu');
  await click(page, 'kubeadm cluster');
  await clickAndLoad(page, 'Open cluster');
  await writeWork(page, 'preset');
  await clickAndLoad(page, 'Back to my sandbox');
  await writeWork(page, 'aside');
  await openLink(page, url, 'main');
  await page.evaluate(() => location.assign('#lesson/reconciliation'));
  await shows(page, /Scale worker to five/);
  await shell(page, 'kubectl scale replicaset worker --replicas=5');
  await shows(page, /five ready replicas. \(passed\)/);
  await click(page, 'Close the lesson');
  await shell(page, 'kubectl delete replicaset worker --ignore-not-found; echo original > shared.txt');
  await writeWork(page, 'main');
  await checkProgress(page);
}

/** Both releases edit the same file after the migration. */
export async function editInBothTabs(old: Page, page: Page): Promise<void> {
  await shell(page, 'cat shared.txt', 'original\n');
  await shell(page, 'echo new tab >> shared.txt');
  await old.bringToFront();
  await shell(old, 'echo old tab > shared.txt; echo late > late.txt');
  await expect.poll(() => legacyKeys(old)).toContain('drydock/file/late.txt');
  await page.bringToFront();
}

/** In the current release. `old` is a tab of the old one, which stays open until the links have been opened. */
export async function checkProfile(page: Page, url: string, old?: Page): Promise<void> {
  for (const name of ['first', 'second', 'third']) await openLink(page, url, name);
  await checkProgress(page);
  log('opened three links; progress is intact');
  if (old) {
    await old.bringToFront();
    await shell(old, 'kubectl exec db -- cat /db/data', 'main\n');
    await old.close();
    await page.bringToFront();
  }
  await visit(page, url);
  await switchTo(page, 'My sandbox');
  await checkWork(page, 'main');
  if (old) await shell(page, 'cat shared.txt shared.recovered.txt late.txt', 'original\nnew tab\nold tab\nlate\n');
  await switchTo(page, 'Previous sandbox');
  await checkWork(page, 'aside');
  await visit(page, `${url}?cluster=kubeadm`);
  await checkWork(page, 'preset');
  expect(await legacyKeys(page)).toEqual([]);
}
