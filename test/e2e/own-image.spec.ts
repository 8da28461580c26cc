// A user's image: a `docker save` archive is dropped on the page, and runs on both nodes.

import { apply, patiently as expect, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { drop, savedImage } from './image-file.ts';

test.setTimeout(600_000);

test('a dropped image runs on every node; one for another platform gets instructions', {
  tag: '@release',
}, async ({ page }) => {
  await openPage(page);
  await drop(page, 'argo-arm.tar', await savedImage('arm64'));
  await expect(page.getByText('--platform linux/386')).toBeVisible();
  await drop(page, 'argo.tar', await savedImage('386'));
  await expect(page.getByText('Imported the image for all nodes. Use it with image: argo:1')).toBeVisible();
  await apply(
    page,
    `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: argo}
spec:
  selector: {matchLabels: {app: argo}}
  template:
    metadata: {labels: {app: argo}}
    spec: {containers: [{name: argo, image: 'argo:1', command: [sh, -c, '/greet; sleep 1000']}]}`,
  );
  await waitFor(page, 'get daemonset argo', (stdout) => /argo\s+2\s+2\s+2/.test(stdout));
  // A container is Ready as soon as it runs, before it logs anything.
  await waitFor(page, 'logs -l app=argo', (stdout) => stdout === 'ahoy from the Argo\n'.repeat(2));
});
