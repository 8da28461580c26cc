// curl from the terminal to containers, and what it says when nothing listens.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';

skipIf(noImage).describe("containers' ports", { timeout: 180_000 }, () => {
  let cluster: AddonCluster;
  const hintOf = async (line: string) => (await cluster.sh(line)).hints.join();
  const serve = (address: string) => `busybox sh -c 'echo hello > index.html; httpd -f -p ${address}'`;

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], workers: 1, nodes: 'linux' });
  }, 400_000);
  afterAll(() => cluster?.stop());

  test('an unknown private address is refused without starting the daemon', async () => {
    expect((await cluster.sh('curl 172.17.0.2')).code).toBe(7);
    expect(await cluster.ok('ssh node-1 ip link')).not.toContain('docker0');
  });

  test("curl reaches a container's IP address on each of its networks, while it runs", async () => {
    await cluster.ok(
      `docker run -d --name web ${serve('80')}; docker network create back; docker network connect back web`,
    );
    const template = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}';
    const addresses = (await cluster.ok(`docker inspect -f '${template}' web`)).trim().split(' ');
    expect(addresses).toHaveLength(2);
    for (const ip of addresses) await expect.poll(async () => (await cluster.sh(`curl ${ip}`)).stdout).toBe('hello\n');
    expect(await cluster.ok(`ssh node-1 curl -s ${addresses[0]}`)).toBe('hello\n');

    await expect
      .poll(() => hintOf(`curl ${addresses[0]}:81`))
      .toContain('The container web listens on TCP 80, not on TCP 81.');
    await cluster.ok('docker stop -t 0 web');
    expect((await cluster.sh(`curl ${addresses[0]}`)).code).toBe(7);
  });

  test('curl and why name a server that listens only on loopback', async () => {
    await cluster.ok(`docker run -d --name local -p 8080:80 ${serve('127.0.0.1:80')}`);
    const cause = 'The container local listens on TCP 127.0.0.1:80';
    await expect.poll(() => hintOf('curl -s localhost:8080')).toContain(cause);
    expect(await cluster.sh('curl -s localhost:8080')).toMatchObject({ code: 56, stderr: '' });
    expect((await cluster.sh('why')).stdout).toContain(cause);
  });

  test('curl and wget name the exited container that published a port', async () => {
    await cluster.sh('docker run --name crashed -p 8082:80 busybox false');
    const cause = 'The container crashed has exited. To see its output, run: docker logs crashed';
    await expect.poll(() => hintOf('curl localhost:8082')).toBe(cause);
    expect(await hintOf('wget -O- localhost:8082')).toBe(cause);
    expect(await hintOf('curl localhost:8083')).toBe('');
  });

  test('curl tells a container that is busy starting from an idle one', async () => {
    const start = `busybox sh -c 'until [ -e /loaded ]; do :; done; sleep 600'`;
    await cluster.ok(`docker run -d --name slow -p 8081:80 ${start}`);
    await expect
      .poll(() => hintOf('curl localhost:8081'))
      .toMatch(/slow (may still be starting|is starting slowly).* TCP 80 yet/);
    await cluster.ok('docker exec slow touch /loaded');
    await expect.poll(() => hintOf('curl localhost:8081'), { timeout: 60_000 }).toContain('docker logs slow');
  });
});
