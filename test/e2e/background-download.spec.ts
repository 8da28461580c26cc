// A first visit to a static host on which the background download of the node image stalls.

import { errorPage, type Fault, only, startStaticHost } from '../support/static-host.ts';
import { dist } from './as-release.ts';
import { apply, patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { fullBrowser } from './options.ts';

test.use(fullBrowser);

const writer = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 32Mi } }
---
apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  containers:
    - name: nginx
      image: nginx:1.22
      volumeMounts: [{ name: data, mountPath: /data }]
      livenessProbe: { httpGet: { port: 80 }, periodSeconds: 2, timeoutSeconds: 20 }
      startupProbe: { httpGet: { port: 80 }, periodSeconds: 1, failureThreshold: 120 }
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
`;

test('pods run before the download ends, survive an outage, and run offline afterwards', { tag: '@release' }, async ({
  page,
}) => {
  test.setTimeout(400_000);
  let resumeDownload = () => {};
  const resumed = new Promise<void>((resolve) => {
    resumeDownload = resolve;
  });
  const stall: Fault = (request, next) => resumed.then(() => next(request));
  const stalledDownload = only(/deferred-pages\.bin\?\w+$/, stall);
  const server = await startStaticHost(dist, [stalledDownload]);
  const waiting = page.getByText('A node is waiting for the network. node/deferred-pages.bin: HTTP 503');
  const saving = page.getByText(/Saving for offline use: \d+%/);
  const isRunning = (stdout: string) => /\s1\/1\s+Running\s+0\s/.test(stdout);
  try {
    await page.goto(server.url);
    await waitFor(page, 'get nodes', (stdout) => /\sReady\s/.test(stdout));
    await apply(page, writer);
    await expect(saving).toBeVisible();
    await waitFor(page, 'get pod writer', isRunning);

    server.faults = [stalledDownload, only(/deferred-pages/, errorPage(503))];
    const copied = ok(page, 'exec writer -- sh -c "echo saved > /data/note; cp /lib/libm.so.6 /data; sync"');
    await expect(waiting).toBeVisible();
    server.faults = [stalledDownload];
    await copied;
    await expect(waiting).toBeHidden();
    await waitFor(page, 'get pod writer', isRunning);

    resumeDownload();
    const isCached = async () => !!navigator.serviceWorker.controller && !!(await caches.match('images/index.json'));
    await expect.poll(() => page.evaluate(isCached)).toBe(true);
    await expect(saving).toBeHidden();
  } finally {
    await server.stop();
  }
  await page.reload();
  const check = 'exec writer -- sh -c "cmp /lib/libm.so.6 /data/libm.so.6 && cat /data/note"';
  await waitFor(page, check, (stdout) => stdout === 'saved\n');
});
