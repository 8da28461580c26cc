// What courses expect of kind's and minikube's nodes: folders of the computer, its names, and a node exporter.

import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import type { DockerSettings } from '../../../src/nodes/docker/settings.ts';
import { missing } from './kubectl.ts';
import { pod, podSpec, RestartableCluster } from './restartable-cluster.ts';

/** The cluster has no image of CoreDNS, which would forward to the node's server. */
const withHostPath = (name: string, hostPath: object, mount: object = {}, nodeName = 'node-1') =>
  pod(
    name,
    { nodeName, dnsPolicy: 'Default', volumes: [{ name: 'data', hostPath }] },
    { volumeMounts: [{ name: 'data', mountPath: '/data', ...mount }] },
  );

function nodeExporter(namespace: string) {
  const paths = Object.entries({ proc: '/proc', sys: '/sys', root: '/' });
  const volumes = paths.map(([name, path]) => ({ name, hostPath: { path } }));
  const volumeMounts = paths.map(([name]) => ({
    name,
    mountPath: `/host/${name}`,
    readOnly: true,
    mountPropagation: 'HostToContainer',
  }));
  const securityContext = { runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534, runAsNonRoot: true };
  const spec = podSpec(
    { hostNetwork: true, hostPID: true, securityContext, volumes },
    { volumeMounts, ports: [{ containerPort: 9100 }], securityContext: { readOnlyRootFilesystem: true } },
  );
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'exporter', namespace }, spec };
}

skipIf(missing).describe("the user's computer, as pods see it", { timeout: 400_000 }, () => {
  let cluster: RestartableCluster;
  let folder = '';
  let settings: DockerSettings;
  const at = (path: string) => join(folder, path);

  beforeAll(async () => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'drydock-mounts-')));
    for (const name of ['work', 'site', 'private']) {
      mkdirSync(at(name));
      writeFileSync(at(`${name}/file`), name);
    }
    const mounts = [
      { source: at('work'), target: '/mnt/work', readOnly: false },
      { source: at('site'), target: '/home/site', readOnly: true, node: 'node-1' },
      { source: at('site/file'), target: '/mnt/conf/file', readOnly: true },
    ];
    settings = { mounts, publish: {}, hostAccess: ['monitoring'] };
    cluster = await RestartableCluster.open(settings);
  }, 400_000);
  afterAll(async () => {
    await cluster?.close();
    rmSync(folder, { recursive: true, force: true });
  }, 120_000);

  test('pods on all nodes share a mount with the computer', async () => {
    await cluster.apply(
      withHostPath('one', { path: '/mnt/work', type: 'Directory' }),
      withHostPath('two', { path: '/mnt/work/new', type: 'DirectoryOrCreate' }, { subPath: 'part' }, 'node-2'),
    );
    await cluster.running('one', 'two');
    await cluster.sh('two', 'printf two >/data/file');
    writeFileSync(at('work/file'), 'edited ');
    expect(await cluster.sh('one', 'cat /data/file /data/new/part/file')).toBe('edited two');
    expect(readFileSync(at('work/new/part/file'), 'utf8')).toBe('two');
  });

  test('a read-only mount stays unchanged, and is only on its node', async () => {
    await cluster.apply(
      withHostPath('reader', { path: '/home/site' }),
      withHostPath('creator', { path: '/home/site/new' }),
      withHostPath('elsewhere', { path: '/home/site' }, {}, 'node-2'),
    );
    await cluster.running('reader');
    expect(await cluster.sh('reader', 'cat /data/file; touch /data/new 2>&1; true')).toMatch(/^site.*Read-only/);
    await cluster.eventually('describe pod creator', /Read-only file system/);
    await cluster.eventually('describe pod elsewhere', /is refused/);
    expect(readdirSync(at('site'))).toEqual(['file']);
    await cluster.kubectl('delete pod reader creator elsewhere');
  });

  test('a hostPath has the mounts below it', async () => {
    await cluster.apply(
      withHostPath('parent', { path: '/mnt' }, { readOnly: true }),
      withHostPath('part', { path: '/mnt' }, { subPath: 'work/new' }),
    );
    await cluster.running('parent', 'part');
    const script = 'cat /data/work/file /data/conf/file; touch /data/work/x 2>&1; true';
    expect(await cluster.sh('parent', script)).toMatch(/^edited site.*Read-only/);
    expect(await cluster.sh('part', 'cat /data/part/file')).toBe('two');
    await cluster.kubectl('delete pod parent part');
  });

  test('no symlink leads out of a mount', async () => {
    symlinkSync('../private', at('work/relative'));
    symlinkSync(at('private'), at('work/absolute'));
    await cluster.apply(
      withHostPath('relative', { path: '/mnt/work/relative/new' }),
      withHostPath('absolute', { path: '/mnt/work' }, { subPath: 'absolute/new' }),
      withHostPath('from-above', { path: '/mnt' }, { subPath: 'work/relative' }),
    );
    for (const name of ['relative', 'absolute', 'from-above'])
      await cluster.eventually(`describe pod ${name}`, /it leads out of the volume/);
    expect(await cluster.sh('one', 'cat /data/relative/file /data/absolute/file 2>&1; true')).toMatch(
      /(No such file.*){2}/s,
    );
    expect(existsSync(at('private/new'))).toBe(false);
    await cluster.kubectl('delete pod relative absolute from-above');
  });

  test("pods reach a server of the computer by minikube's, k3d's and Docker's names", async () => {
    const httpd = ['/bin/busybox', 'httpd', '-f', '-p', '8099', '-h', at('site')];
    const server = spawn('nsenter', [...cluster.engine.enter, ...httpd]);
    try {
      for (const name of ['one', 'two'])
        for (const tool of ['minikube', 'k3d', 'docker'])
          await cluster.eventually(`exec ${name} -- wget -qO- http://host.${tool}.internal:8099/file`, /^site$/);
    } finally {
      server.kill();
    }
  });

  test('a node exporter runs only in the namespace that has host access', async () => {
    await cluster.kubectl('create namespace monitoring');
    await cluster.eventually('get serviceaccount default -n monitoring', /default +\d/);
    await cluster.apply(nodeExporter('monitoring'), nodeExporter('default'));
    await cluster.running('exporter -n monitoring');
    await cluster.ok('exec -n monitoring exporter -- ls /host/proc/meminfo /host/sys/class /host/root/etc');
    await cluster.eventually('describe pod exporter', /is refused.* add --allow-host-access=monitoring,default to/);
  });

  test('a running pod loses a mount that is removed, and the files stay', async () => {
    await cluster.restart({ ...settings, mounts: [] });
    await cluster.eventually('exec two -- ls -a /data', /^\.\n\.\.\n$/);
    expect(readFileSync(at('work/new/part/file'), 'utf8')).toBe('two');
  });
});
