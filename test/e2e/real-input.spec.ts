// A Deployment and a Service as in the Kubernetes docs, on Linux nodes: real processes, real IP addresses and a rolling
// update without downtime.

import { expect } from '@playwright/test';
import { apply, count, kubectl, ok, openPage, waitFor, webManifest } from './drydock.ts';
import { test } from './fixtures.ts';

test.setTimeout(600_000);

test('a web server as the docs write it', { tag: '@release' }, async ({ page }) => {
  await openPage(page);
  expect(await ok(page, 'get nodes -o wide')).toMatch(/crun/);

  const applied = await apply(page, webManifest);
  expect(applied.stdout).toBe('configmap/web-config created\ndeployment.apps/web created\nservice/web created\n');
  await waitFor(page, 'get deployment web', (stdout) => /\s2\/2\s/.test(stdout), 120_000);
  expect(await ok(page, `get deployment web -o jsonpath="{.status.conditions[?(@.type=='Available')].status}"`)).toBe(
    'True',
  );

  // PID 1 is the server, and it has its environment
  const first = (await ok(page, 'get pods -l app=web -o name')).split('\n')[0] as string;
  expect(await ok(page, `exec ${first} -- cat /proc/1/cmdline`)).toContain('nginx');
  expect(await ok(page, `exec ${first} -- sh -c 'echo $GREETING'`)).toBe('ahoy\n');

  // a client in another pod, through the Service's address
  await ok(page, 'run client --image=busybox:1.36 --restart=Never -- sleep 3600');
  await waitFor(page, 'get pod client', (stdout) => /Running/.test(stdout));
  const address = await ok(page, 'get service web -o jsonpath={.spec.clusterIP}');
  const pods = (await ok(page, 'get pods -l app=web -o name')).trim().split('\n');
  expect(pods.length).toBe(2);
  const unasked = new Set(pods);
  // each request goes to either pod, and its line reaches the log after its answer
  await expect
    .poll(
      async () => {
        expect(await ok(page, `exec client -- wget -q -O - -T 5 http://${address}/`)).toMatch(/<html/i);
        for (const pod of unasked)
          if (count(await ok(page, `logs ${pod}`), /GET \/ HTTP.*(Wget|busybox)/i) > 0) unasked.delete(pod);
        return [...unasked];
      },
      { timeout: 60_000, message: 'pods that no request reached' },
    )
    .toEqual([]);

  // A rolling update under continuous requests.
  const script = `n=0; bad=0; until [ -e /tmp/enough ]; do wget -q -O /dev/null -T 30 http://${address}/ || bad=$((bad+1)); n=$((n+1)); sleep 0.5; done; echo asked=$n failed=$bad`;
  const polling = page.evaluate((line) => window.drydock.kubectl(line), `exec client -- sh -c '${script}'`);
  await ok(page, 'set image deployment/web nginx=nginx:1.16.1');
  expect(await ok(page, 'rollout status deployment/web')).toContain('deployment "web" successfully rolled out');
  await waitFor(
    page,
    'get pods -l app=web -o jsonpath={.items[*].spec.containers[0].image}',
    (stdout) => stdout === 'nginx:1.16.1 nginx:1.16.1',
    180_000,
  );
  await ok(page, 'exec client -- touch /tmp/enough');
  const { stdout } = await polling;
  const [asked, failed] = [/asked=(\d+)/, /failed=(\d+)/].map((pattern) => Number(pattern.exec(stdout)?.[1]));
  expect(asked).toBeGreaterThan(10);
  expect(failed, stdout).toBe(0);
  console.log(`rolling update: ${stdout.trim()}`);

  // everything acknowledged is back after a reload
  await page.reload();
  await page.waitForFunction(() => 'drydock' in window);
  await waitFor(
    page,
    'get deployment,service,configmap',
    (stdout) => /deployment.apps\/web/.test(stdout) && /service\/web/.test(stdout),
  );
  await waitFor(page, 'get deployment web', (stdout) => /\s2\/2\s/.test(stdout), 120_000);
  expect((await kubectl(page, 'get pods')).exitCode).toBe(0);
});
