// Volumes, bind mounts and docker cp, against two Linux nodes.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';

skipIf(noImage).describe('docker storage', { timeout: 120_000 }, () => {
  let cluster: AddonCluster;
  const ok = (line: string, stdin?: string) => cluster.ok(line, stdin);
  const failure = async (line: string) => {
    const { code, stderr } = await cluster.sh(line);
    expect(code).not.toBe(0);
    return stderr;
  };

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], nodes: 'linux' });
    await ok(
      'docker build -t seeded -',
      'FROM busybox\nRUN mkdir /seed && echo image > /seed/a && chown -R 70:71 /seed && chmod 750 /seed && ln -s /seed /link',
    );
  }, 400_000);
  afterAll(() => cluster?.stop());

  test('an empty volume is filled from the image, and outlives its containers on any node', async () => {
    expect(
      await ok(`docker run --name one -u 70 -v data:/link seeded sh -c 'stat -c %u:%g:%a /seed; echo more >> /seed/a'`),
    ).toBe('70:71:750\n');
    expect(await failure('docker volume rm data')).toContain('remove data: volume is in use');
    await ok('docker rm -v one; docker system prune -f --volumes; docker volume prune -f');
    const read = 'docker run --rm --mount src=data,dst=/seed,ro seeded cat /seed/a';
    expect(await ok(`ssh node-2 ${read}; ${read}`)).toBe('image\nmore\n'.repeat(2));
    expect(await failure('docker run --rm -v data:/d:ro busybox touch /d/x')).toContain('Read-only file system');
    expect(await ok('docker volume inspect -f {{.Mountpoint}} data')).toBe('/var/lib/docker/volumes/data/_data\n');
    await ok('docker volume rm data');
    expect(await ok('docker run --rm -v data:/seed:nocopy seeded ls -A /seed; docker volume prune -af')).toBe('data\n');
  });

  test('anonymous volumes go with --rm and rm -v, and a tmpfs starts empty', async () => {
    await ok('docker run --rm -v /a busybox true; docker run -d --name two -v /a busybox sleep 600; docker rm -fv two');
    await ok(`docker run --name three --read-only --tmpfs /t:size=1m busybox sh -c 'ls /t; touch /t/x'`);
    expect(await ok('docker start -a three; docker volume ls -q')).toBe('');
    expect(await failure('docker run --rm -v /a -v x1:/a/ busybox')).toContain('Duplicate mount point: /a');
    expect(await failure('docker run --rm -v a/b:/a busybox')).toContain('includes invalid characters');
  });

  test('a tmpfs gets its mount flags', async () => {
    const mounts = '--tmpfs /a:noexec,nosuid,nodev,size=4m --tmpfs /b:ro,noexec --tmpfs /c:noexec,exec';
    const script = 'grep " /[abc] " /proc/mounts; cp /bin/busybox /a/true; /a/true; true';
    const output = await ok(`docker run --rm ${mounts} busybox sh -c '${script}' 2>&1`);
    expect(output).toMatch(/\/a tmpfs rw,nosuid,nodev,noexec,.*size=4096k/);
    expect(output).toContain('/b tmpfs ro,noexec');
    expect(output).toContain('/c tmpfs rw,relatime');
    expect(output).toContain('/a/true: Permission denied');
  });

  test("a bind mount shares the terminal's files in both directions, and nothing else", async () => {
    await ok(
      'mkdir app; echo old > app/a; echo gone > app/b; echo secret > key; ln -s ../key app/up; ln -s ~/key app/abs',
    );
    await ok(
      'docker run -d --name web -u 1000 -v "$(pwd)/app":/app -v /app/modules -v ./key:/one:ro busybox sleep 600',
    );
    expect(await ok('docker exec web cat /app/a /one')).toBe('old\nsecret\n');
    await ok('echo edited > app/a; echo replaced > new; mv new key');
    expect(await ok('docker exec web cat /app/a /one')).toBe('edited\nreplaced\n');
    for (const path of ['up', 'abs', '../key'])
      expect(await failure(`docker exec web cat /app/${path}`)).toContain('No such file');
    await ok(`docker exec -w /app web sh -ec 'mkdir é; echo made > é/c; sed -i s/made/changed/ é/c; rm b'`);
    await ok('docker exec -u 0 web touch /app/modules/hidden; docker restart -t 0 web');
    expect(await ok('docker exec web cat /app/é/c; docker rm -fv web; cat app/é/c; ls app/modules')).toBe(
      'changed\nweb\nchanged\n',
    );
    expect(cluster.files.tree.trash.list().map(({ path }) => path)).toContain('/home/you/app/b');
  });

  test('node_modules is cached during a run, but read again at the next, and never followed as a link', async () => {
    await ok('mkdir -p js/node_modules; echo 1 > js/node_modules/a');
    await ok(`docker run --name js -v ./js:/js -w /js/node_modules busybox sh -c 'cat a >> log'`);
    expect(await ok('echo 22 > js/node_modules/a; docker start -a js; cat js/node_modules/log')).toBe('1\n22\n');
    expect(await failure('rm -r js/node_modules; ln -s ~ js/node_modules; docker start js')).toContain('no longer');
  });

  test("a link that replaces the source does not lead to the node's files", async () => {
    await ok('mkdir swap; docker run --name swap -v ./swap:/m busybox ls /m; rmdir swap; ln -s /home swap');
    expect(await failure('docker start -a swap')).toMatch(/no such file/i);
    await ok('rm swap; mkdir swap; touch swap/back');
    expect(await ok('docker start -a swap; docker rm swap')).toBe('back\nswap\n');
  });

  test("a missing source is created or refused, and in ssh it is the node's", async () => {
    await ok('docker run --rm -v ./made:/m busybox touch /m/x; test -f made/x');
    expect(await failure('docker run --mount type=bind,src=/none,dst=/m busybox')).toContain(
      'bind source path does not exist: /none',
    );
    expect(await failure('docker run -v /var/run/docker.sock:/s busybox')).toContain('no API socket');
    expect(await ok(`ssh node-1 'docker run --rm -v /srv/x:/m busybox touch /m/y; ls /srv/x'`)).toBe('y\n');
  });

  test('cp copies in both directions, with a stopped container and its mounts', async () => {
    await ok(
      'mkdir -p site/sub; echo 1 > site/sub/f; ln -s sub/f site/l; docker create --name c -v ./site:/site -v kept:/v seeded',
    );
    await ok('docker cp site c:/link; docker cp site/. c:/v; docker cp site/sub/f c:/v/g; docker cp c:/seed out');
    await ok('docker cp c:/v/. out; docker cp -L c:/site/l out/followed');
    expect(await ok('cd out; find . ! -type d | sort | xargs; cat site/l followed; cd')).toBe(
      './a ./followed ./g ./l ./site/l ./site/sub/f ./sub/f\n1\n1\n',
    );
    expect(await ok('docker cp site/sub c:/site; cat site/sub/f')).toBe('1\n');
    expect(await failure('docker cp c:/none .')).toContain('Could not find the file /none in container c');
    expect(await failure('docker cp site c:/v/g')).toContain('cannot copy a directory to a file');
    // The container's link to /seed must not be followed on the node.
    await ok('mkdir -p top/link; touch top/link/x; ssh node-1 mkdir /seed');
    await cluster.sh('docker cp top/. c:/');
    expect(await ok('ssh node-1 ls /seed')).toBe('');
    await expect.poll(() => ok('ssh node-1 cat /proc/mounts')).not.toContain('/copy-');
    await ok('docker rm c');
  });
});
