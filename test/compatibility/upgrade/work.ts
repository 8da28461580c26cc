// Work that every scenario stores: a text file, a binary file, data in a PVC and a lesson's first task.

import type { Page } from 'puppeteer-core';
import { click, log, setHash, shell, shows, textOf } from './tab.ts';

const binary = 'H4sA//6AAAEC';
const podWithVolume = (image: string) => `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: db}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  containers: [{name: main, image: '${image}', command: [sleep, '9999'], volumeMounts: [{name: db, mountPath: /db}]}]
  volumes: [{name: db, persistentVolumeClaim: {claimName: db}}]`;

export async function writeWork(page: Page, name: string, image = 'busybox'): Promise<void> {
  await shell(page, `mkdir -p app; echo '${name} 🌊' > notes.txt; echo ${binary} | base64 -d > app/chart.tgz`);
  await shell(page, `kubectl apply -f - <<END\n${podWithVolume(image)}\nEND`);
  await shell(page, `kubectl exec db -- sh -c 'echo ${name} > /db/data; sync'`);
  log(`${name}: wrote files and a volume`);
}

export async function checkWork(page: Page, name: string): Promise<void> {
  await shell(page, 'cat notes.txt; base64 app/chart.tgz', `${name} 🌊\n${binary}\n`);
  await shell(page, 'kubectl exec db -- cat /db/data', `${name}\n`);
  log(`${name}: files and volume are intact`);
}

export async function passFirstTask(page: Page): Promise<void> {
  await setHash(page, '#lesson/reconciliation');
  await shows(page, /Scale worker to five/);
  await shell(page, 'kubectl scale replicaset worker --replicas=5');
  await shows(page, /five ready replicas. \(passed\)/);
  await click(page, 'Close the lesson');
}

export async function markPaper(page: Page, result: RegExp): Promise<void> {
  // In a reused profile the time has run out, and marking starts by itself.
  await shows(page, /End exam|The pass mark is/);
  if (!/The exam has ended|The pass mark is/.test((await textOf(page)) ?? '')) await click(page, 'End exam');
  await shows(page, result);
}
