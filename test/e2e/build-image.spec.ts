// An image that is built in the terminal runs in a container, and after a reload in a pod on another node.

import { patiently as expect, ok, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

test.setTimeout(600_000);

test('a built image serves its published port and survives a reload', async ({ page }) => {
  const shell = (script: string) => page.evaluate((text) => window.drydock.shell(text), script);
  await openPage(page);
  const built = await shell(`mkdir site
    printf 'FROM busybox\\nRUN echo built > /tmp/index.html' > site/Dockerfile
    docker build -t site site && docker save -o site.tar site && docker rmi site && docker load -i site.tar &&
    docker run -d -p 8080:80 site httpd -f -h /tmp`);
  expect(built.exitCode, built.stderr).toBe(0);
  await expect.poll(async () => (await shell('curl -s localhost:8080')).stdout).toBe('built\n');

  await openPage(page);
  await ok(
    page,
    `run site --image=site --restart=Never --overrides='{"spec":{"nodeName":"node-2"}}' -- cat /tmp/index.html`,
  );
  await waitFor(page, 'logs site', (stdout) => stdout === 'built\n');
});
