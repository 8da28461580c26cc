// A shared file holds the volumes and images that its dialog lists, and nothing of the past.

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, type Page } from '@playwright/test';
import { apply, choose, ok, openPage, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

test.setTimeout(900_000);

const claim = (name: string, storageClass: string, mode: string) => `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ${name}}
spec: {${storageClass}accessModes: [${mode}], resources: {requests: {storage: 100Mi}}}
`;
const names = ['db', 'team', 'private', 'local'];
const manifest = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local-path}
provisioner: rancher.io/local-path
volumeBindingMode: WaitForFirstConsumer
${claim('db', '', 'ReadWriteOnce')}${claim('private', '', 'ReadWriteOnce')}
${claim('team', 'storageClassName: shared, ', 'ReadWriteMany')}
${claim('local', 'storageClassName: local-path, ', 'ReadWriteOnce')}---
apiVersion: v1
kind: Pod
metadata: {name: app}
spec:
  nodeSelector: {kubernetes.io/hostname: node-1}
  containers:
  - name: main
    image: app:1
    command: [sleep, '9999']
    volumeMounts: [${names.map((name) => `{name: ${name}, mountPath: /${name}}`)}]
  volumes: [${names.map((name) => `{name: ${name}, persistentVolumeClaim: {claimName: ${name}}}`)}]
`;

const prints = (page: Page, line: string, wanted: string) => waitFor(page, line, (text) => text === wanted, 400_000);

async function shell(page: Page, line: string): Promise<string> {
  const { stdout, stderr, exitCode } = await page.evaluate((text) => window.drydock.shell(text), line);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

test('a pod finds its data and its built image in a shared file', async ({ browser }, info) => {
  const first = await browser.newPage();
  await openPage(first);
  await shell(
    first,
    `echo MARK-dotfile > .env; echo MARK-trash > note; echo MARK-file > note; mkdir /tmp/app; cd /tmp/app
    printf 'FROM busybox\\nCOPY built /built\\n' > Dockerfile
    echo first > built; docker build -t app:1 .
    echo second > built; docker build -t app:1 .
    docker run --rm -v cache:/v app:1 sh -c 'echo MARK-docker > /v/a'
    docker run --rm -v MARK-unticked:/v app:1 true
    kubectl create secret generic gone --from-literal=pw=MARK-gone; kubectl delete secret gone`,
  );
  await apply(first, manifest);
  await prints(first, 'exec app -- cat /built', 'second\n');
  await choose(first, 'Menu', 'Share this cluster');
  await first.getByLabel('A file, with volumes and images').check();
  const contents = first.getByRole('region', { name: 'Contents' });
  const item = (name: string | RegExp) => contents.getByRole('checkbox', { name });
  await expect(contents.getByRole('group', { name: 'Images' }).getByRole('checkbox')).toHaveCount(1);
  await expect(item('app:1')).toBeChecked();
  await expect(item(/^node-1 .* including default\/local$/)).not.toBeChecked();
  await item(/^node-1 /).click();
  await item(/^default\/private /).click();
  await item(/^MARK-unticked /).click();
  expect(await seriousProblems(first)).toEqual([]);
  // Freed blocks are discarded only in the background, and the last writes are not flushed.
  const write = `for v in ${names.join(' ')}; do yes MARK-deleted | head -9999 > /$v/MARK-name; sync; rm /$v/MARK-name; echo MARK-$v > /$v/a; done`;
  await ok(first, `exec app -- sh -c '${write}'`);
  const [download] = await Promise.all([
    first.waitForEvent('download'),
    first.getByRole('button', { name: 'Download file' }).click(),
  ]);
  const file = info.outputPath('shared.sandbox');
  await download.saveAs(file);
  await first.close();

  const text = gunzipSync(readFileSync(file)).toString('latin1');
  const markers = [...new Set(text.match(/MARK-[a-z]+/g))].sort();
  expect(markers).toEqual(['MARK-db', 'MARK-docker', 'MARK-file', 'MARK-local', 'MARK-team']);
  for (const secret of [btoa('MARK-gone'), 'PRIVATE KEY', '/registry/']) expect(text.includes(secret)).toBe(false);
  // The manifest, the configuration and the two layers of one image.
  expect(JSON.parse(text.slice(0, text.indexOf('\0'))).data.blobs).toHaveLength(4);

  const second = await browser.newPage();
  await openPage(second, { readyNodes: 0 });
  await choose(second, 'Menu', 'Sandboxes');
  await second.getByLabel('Sandbox to open').setInputFiles(file);
  await expect(second.getByRole('dialog')).toContainText(/MB of volumes.*app:1/s);
  await Promise.all([second.waitForEvent('load'), second.getByRole('button', { name: 'Open cluster' }).click()]);
  await prints(second, 'exec app -- cat /built /db/a /team/a /local/a', 'second\nMARK-db\nMARK-team\nMARK-local\n');
  expect(await ok(second, 'exec app -- ls /private')).toBe('');
  expect(await shell(second, 'docker run --rm -v cache:/v app:1 cat /v/a')).toBe('MARK-docker\n');
  await second.close();
});
