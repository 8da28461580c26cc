// An image of the reader's own: what `docker save` wrote is dropped on the page, and pods of either node run it.

import { apply, patiently as expect, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { drop, savedImage } from './image-file.ts';

test.setTimeout(600_000);

test('an image that is dropped on the page runs on every node; one for other machines says how to get another', {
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
  // a container is ready as soon as it runs: what it says comes later
  await waitFor(page, 'logs -l app=argo', (stdout) => stdout === 'ahoy from the Argo\n'.repeat(2));
});
