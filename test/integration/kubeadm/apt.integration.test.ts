// apt-get and apk on a Linux node, with the bundled packages and a signed archive on loopback.

import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { root } from '../../../scripts/lib/run.mjs';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { openSite, type Site } from '../../../src/cli/bridge/site/site.ts';
import { imageWorkspace } from '../../../src/cli/course/testing/images.ts';
import { writeFiles } from '../../../src/cli/course/testing/workspace.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { publishDebian, trustTestKey } from '../../../src/package-managers/testing/debian.ts';
import { startRegistry, type TestRegistry } from '../../../src/package-managers/testing/registry.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

skipIf(noImage).describe('Debian packages', { timeout: 600_000 }, () => {
  const directory = join(root, 'public');
  let registry: TestRegistry;
  let site: Site;
  let c: AddonCluster;
  const run = (image: string, script: string) => c.ok(`docker run --rm ${image} sh -ec "$(cat)"`, script);

  beforeAll(async () => {
    registry = await startRegistry();
    await publishDebian(registry, [
      { name: 'hello', fields: 'Depends: greeting', files: { 'usr/bin/hello': '#!/bin/sh\ncat /usr/share/greeting' } },
      { name: 'greeting', files: { 'usr/share/greeting': 'hello\n' } },
      { name: 'blocked', files: { 'usr/bin/blocked': '', 'etc/passwd/file': '' } },
    ]);
    site = await openSite({ directory, port: 0, outside: { offline: true, mirrors: registry.mirrors } });
    c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1, assets: site.url });
  }, 600_000);
  beforeEach(trustTestKey);
  afterAll(async () => {
    await c?.stop();
    await site?.close();
    registry?.close();
  });

  test('a build installs bundled and downloaded packages, and cleans up as usual', async () => {
    const dockerfile = `FROM debian:12-slim
RUN apt-get update && apt-get -y upgrade && apt-get install -y --no-install-recommends curl ca-certificates hello wget \\
  && apt-get autoremove -y && apt-get clean && rm -rf /var/lib/apt/lists/*`;
    await c.ok('docker build -t tools -', dockerfile);
    const script = `hello; wget --version | head -1; test -s /etc/ssl/certs/ca-certificates.crt
      apt purge -y wget curl; readlink /usr/bin/wget; which curl`;
    expect(await run('tools', script)).toMatch(/^hello\nGNU Wget.*\nRemoving wget ...\n.bin.busybox\n.usr.bin.curl\n$/);
  });

  test('apk installs too, and a failed extraction is undone', async () => {
    const script = `apk add --no-cache bash jq >&2; bash -c 'jq -n 1+1'
      apk add blocked >&2 || which blocked apt-get || apk info`;
    expect(await run('alpine', script)).toBe('2\nbusybox\njq\n');
  });

  test("a course's packages install without the archive", async () => {
    const { course, publish } = imageWorkspace(directory, registry.mirrors);
    await expect(publish({}, { apt: ['absent'] })).rejects.toThrow('apt packages: Unable to locate package absent');
    await publish({}, { apt: ['hello'] });
    registry.close();
    writeFiles(course, { 'app/Dockerfile': 'FROM debian\nRUN apt-get install -y hello && hello > /result' });
    const { read } = await publish({ app: 'app' }, { apt: ['hello'] });
    expect(String(await read('app', 'result'))).toBe('hello\n');
  });
});
