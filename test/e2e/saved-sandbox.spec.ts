// A saved sandbox opens in another browser with its volumes, snapshots, node files and imported images.

import { readFileSync } from 'node:fs';
import type { Locator, Page } from '@playwright/test';
import { apply, choose, patiently as expect, ok, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { drop, savedImage } from './image-file.ts';

test.setTimeout(900_000);

const podWithVolumes = (name: string, dataSource = 'null') => `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ${name}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, dataSource: ${dataSource}}
---
apiVersion: v1
kind: Pod
metadata: {name: ${name}}
spec:
  containers:
  - name: main
    image: argo:1
    command: [sleep, '9999']
    volumeMounts: [{name: pvc, mountPath: /pvc}, {name: host, mountPath: /host}, {name: static, mountPath: /static}]
  volumes:
  - {name: pvc, persistentVolumeClaim: {claimName: ${name}}}
  - {name: static, hostPath: {path: /etc/kubernetes/manifests}}
  - {name: host, hostPath: {path: /mnt/data, type: DirectoryOrCreate}}`;

const snapshot = `apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata: {name: backup}
spec: {source: {persistentVolumeClaimName: db}}`;

const staticPod =
  'apiVersion: v1\nkind: Pod\nmetadata: {name: static}\nspec: {containers: [{name: web, image: nginx}]}';

const button = (page: Page, name: string) => page.getByRole('button', { name }).first();
const prints = (page: Page, line: string, wanted: string) => waitFor(page, line, (text) => text === wanted, 300_000);

async function chooseFile(page: Page, file: Parameters<Locator['setInputFiles']>[0]) {
  await choose(page, 'Menu', 'Sandboxes');
  await page.getByLabel('Sandbox to open').setInputFiles(file);
}

test('a saved sandbox keeps its data, and a damaged one changes nothing', async ({ browser }, info) => {
  const first = await browser.newPage();
  await openPage(first);
  await drop(first, 'argo.tar', await savedImage('386'));
  await expect(first.getByText('Imported the image for all nodes')).toBeVisible();
  await apply(first, podWithVolumes('db'));
  await prints(first, `exec db -- sh -c 'echo old | tee /pvc/note; sync'`, 'old\n');
  await ok(first, `exec db -- sh -c 'echo "${staticPod}" > /static/web.yaml'`);
  await waitFor(first, 'get pods', (text) => text.includes('static-node'));
  // The snapshot CRDs and their class are installed a few seconds after the cluster starts.
  await waitFor(first, 'get volumesnapshotclasses -o name', (text) => text !== '');
  await apply(first, snapshot);
  await prints(first, 'get volumesnapshot backup -o jsonpath={.status.readyToUse}', 'true');
  await choose(first, 'Menu', 'Sandboxes');
  // No sync here: saving has to flush the page cache.
  await ok(first, `exec db -- sh -c 'echo new > /pvc/note; echo node > /host/note'`);
  const [download] = await Promise.all([first.waitForEvent('download'), button(first, 'Back up to a file').click()]);
  await expect(first.getByRole('dialog')).toContainText(/Saved [\d.]+ [kM]B/);
  expect(download.suggestedFilename()).toMatch(/^my-sandbox-[\d-]+\.sandbox$/);
  const file = info.outputPath('saved.sandbox');
  await download.saveAs(file);
  await first.close();

  const second = await browser.newPage();
  await openPage(second, { readyNodes: 0 });
  await waitFor(second, 'get namespace default', (text) => text.includes('Active'));
  await ok(second, 'create configmap mine');
  await chooseFile(second, { name: 'text.sandbox', mimeType: '', buffer: Buffer.from('some text') });
  await expect(second.getByText('This is not a Drydock sandbox file')).toBeVisible();
  await second.getByRole('dialog').getByRole('button', { name: 'Close' }).click();
  await chooseFile(second, { name: 'cut.sandbox', mimeType: '', buffer: readFileSync(file).subarray(0, -100) });
  await button(second, 'Open cluster').click();
  await expect(second.getByRole('dialog')).toContainText('The file is truncated or damaged');
  await button(second, 'Cancel').click();
  await ok(second, 'get configmap mine');

  await chooseFile(second, file);
  await expect(second.getByRole('dialog')).toContainText(/MB of volumes.*argo:1/s);
  await expect(second.getByRole('list', { name: 'Not included' })).not.toContainText('PersistentVolumes');
  await Promise.all([second.waitForEvent('load'), button(second, 'Open cluster').click()]);
  await prints(second, 'exec db -- cat /pvc/note /host/note /static/web.yaml', `new\nnode\n${staticPod}\n`);
  expect(await second.evaluate(() => window.drydock.files.read('e2e.yaml'))).toBe(snapshot);
  await apply(
    second,
    podWithVolumes('restored', '{apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: backup}'),
  );
  await prints(second, 'exec restored -- cat /pvc/note', 'old\n');
  await second.close();
});
