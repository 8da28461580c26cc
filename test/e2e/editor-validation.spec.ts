// The API server's verdict in the editor.

import { patiently as expect, ok, openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { hollowNodes } from './options.ts';

test.use(hollowNodes);

const pod = `apiVersion: v1
kind: Pod
metadata:
  name: Draft
spec:
  hostPID: true
  containers:
  - name: web
    image: nginx:1.27
`;

test('marks what the server would reject, while paused and without a trace, and follows the cluster', async ({
  page,
}) => {
  await openPage(page);
  await page.evaluate((text) => {
    window.drydock.cluster?.conductor.pause(['write', 'watch event', 'raft send']);
    window.drydock.files.write('pod.yaml', text);
  }, pod);
  await page.getByLabel('YAML editor').first().focus();
  const count = page.getByRole('button', { name: 'Problems: 1 error' });
  const problems = page.getByRole('list', { name: 'Problems' });
  await count.click();
  await expect(problems).toContainText(/RFC 1123.*Line 4/s);
  await problems.getByRole('button', { name: 'Write draft' }).click();
  await expect(count).toBeHidden();

  await page.evaluate(() => window.drydock.cluster?.conductor.resume());
  await ok(page, 'label namespace default pod-security.kubernetes.io/enforce=baseline');
  await count.click();
  await expect(problems).toContainText(/PodSecurity.*Line 6/s);
  expect(await page.evaluate(() => JSON.stringify(window.drydock.cluster?.trace.events()))).not.toMatch(
    /draft|dryRun/i,
  );

  await page.evaluate(async () => {
    const cluster = await window.drydock.ready;
    for (const { name, role } of cluster.processes()) if (role === 'kube-apiserver') cluster.faults.kill(name);
  });
  await expect(count).toBeHidden();
});
