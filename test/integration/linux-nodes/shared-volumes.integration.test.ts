// Volumes of the StorageClass `shared`: on hollow nodes, and with real programs on two Linux nodes.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import type { Node, PersistentVolumeClaim } from '../../../src/kubernetes/api/generated/types.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { why } from '../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

const claim = (name: string, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: {
    storageClassName: 'shared',
    accessModes: ['ReadWriteMany'],
    resources: { requests: { storage: '4Mi' } },
    ...spec,
  },
});

const pod = (name: string, nodeName: string, claimName: string, container: object = {}, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    nodeSelector: { 'kubernetes.io/hostname': nodeName },
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: 'main',
        image: 'busybox',
        command: ['sleep', '9999'],
        workingDir: '/data',
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
        ...container,
      },
    ],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }],
    ...spec,
  },
});

const ready = (cluster: AddonCluster) => cluster.ok('kubectl wait pod --all --for=condition=Ready --timeout=300s');

test('pods on hollow nodes share a claim without attachments, and a block volume is refused', async () => {
  const cluster = await startAddonCluster({ addons: [] });
  try {
    await cluster.apply([claim('data'), pod('a', 'node-1', 'data'), pod('b', 'node-2', 'data')]);
    await cluster.apply([claim('raw', { volumeMode: 'Block' })]);
    await ready(cluster);
    expect(await cluster.ok('kubectl get volumeattachments -o name')).toBe('');
    expect((await cluster.get<Node>('node node-1')).status?.volumesInUse).toBeUndefined();
    expect((await why(cluster, 'pvc raw'))?.sentence).toContain('volumeMode Block is not supported');
  } finally {
    await cluster.stop();
  }
});

skipIf(noImage).describe('on Linux nodes', { timeout: 400_000 }, () => {
  let cluster: AddonCluster;
  const run = async (name: string, script: string) =>
    (await cluster.ok(`kubectl exec -i ${name} -- sh`, `exec 2>&1\n${script}\ntrue\n`)).trim();
  const prints = (name: string, script: string, wanted: string) =>
    cluster.eventually(async () => expect(await run(name, script)).toBe(wanted), 300_000);

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], nodes: 'linux' });
    const web = {
      image: 'nginx',
      command: undefined,
      readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 },
      volumeMounts: [{ name: 'data', mountPath: '/usr/share/nginx/html', subPath: 'site', readOnly: true }],
    };
    const user = { securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 2000 } };
    await cluster.apply([
      claim('data'),
      pod('a', 'node-1', 'data'),
      pod('b', 'node-2', 'data', {}, user),
      pod('web', 'node-2', 'data', web),
    ]);
    await ready(cluster);
  }, 600_000);
  afterAll(() => cluster?.stop());

  test('nginx serves what another node has just written, and cannot write to its read-only subPath', async () => {
    const ip = await cluster.ok('kubectl get pod web -o jsonpath={.status.podIP}');
    for (const text of ['first version', 'second']) {
      await run('a', `echo ${text} > site/new && mv site/new site/index.html`);
      expect((await cluster.request(ip, 80)).body).toBe(`${text}\n`);
    }
    expect(await run('web', 'touch /usr/share/nginx/html/x')).toContain('Read-only file system');
  });

  test('concurrent appends lose no line', async () => {
    await run('a', 'touch log; chmod 666 log');
    const append = (name: string) => run(name, `exec >> log; for i in $(seq 50); do echo ${name}$i; done`);
    await Promise.all([append('a'), append('b')]);
    expect(await run('b', 'wc -l < log; sort -u log | grep -c "^[ab][0-9]*$"')).toBe('100\n100');
  });

  test('owners, permissions, links and deleted open files behave as usual', async () => {
    const script = 'mkdir d; echo own > d/f; ln -s d/f soft; ln d/f hard; stat -c "%u:%g %h" hard';
    expect(await run('b', script)).toBe('1000:2000 2');
    expect(await run('a', 'cat soft; chown 5:5 hard; chmod 600 hard; rmdir d')).toMatch(/^own\n.*not empty$/);
    expect(await run('b', 'cat d/f')).toContain('Permission denied');
    expect(await run('a', 'exec 3< hard; rm -r d hard soft; cat <&3; ls')).toBe('own\nlog\nsite');
    expect(await run('a', 'cp /bin/busybox echo && ./echo ran; rm echo')).toBe('ran');
  });

  test('a lock excludes the other node', async () => {
    const holder = run('a', '(flock 9; touch held; until [ -e release ]; do sleep 0.2; done) 9< log');
    await prints('b', 'ls held', 'held');
    expect(await run('b', 'flock -n log echo got || echo busy; touch release; flock log echo got')).toBe('busy\ngot');
    await holder;
  });

  test('writes fail past the capacity, which can be expanded', async () => {
    expect(await run('a', 'dd if=/dev/zero of=big bs=1M count=5')).toContain('No space left on device');
    expect(await run('b', "df -kP . | awk 'END {print $2, $4}'; rm -f big")).toBe('4096 0');
    await cluster.ok(`kubectl patch pvc data -p '{"spec":{"resources":{"requests":{"storage":"8Mi"}}}}'`);
    await cluster.apply(pod('late', 'node-1', 'data'));
    await prints('b', "df -kP . | awk 'END {print $2}'", '8192');
  });

  test('a ReadOnlyMany clone has the files and refuses writes', async () => {
    const dataSource = { kind: 'PersistentVolumeClaim', name: 'data' };
    const resources = { requests: { storage: '8Mi' } };
    await cluster.apply([
      claim('copy', { accessModes: ['ReadOnlyMany'], dataSource, resources }),
      pod('reader', 'node-1', 'copy'),
    ]);
    await ready(cluster);
    expect(await run('reader', 'cat site/index.html; touch x')).toMatch(/^second\n.*Read-only file system$/);

    const { volumeName } = (await cluster.get<PersistentVolumeClaim>('pvc copy')).spec;
    await cluster.ok(`kubectl delete pod/reader pvc/copy && kubectl wait --for=delete pv/${volumeName} --timeout=120s`);
    await prints('a', 'cat site/index.html', 'second');
    const disk = await cluster.cluster.host.up('inspector', 'node').env.blocks.open(`shared-${volumeName}`);
    expect(await disk.read(0, 8)).toEqual(new Uint8Array(8));
  });

  test('a node that is cut off or killed blocks only itself, and loses no acknowledged write', async () => {
    const { faults } = cluster.cluster;
    const loop = 'i=0; while :; do i=$((i+1)); echo $i >> ticks; sleep 0.05; done';
    await run('b', `sh -c '${loop}' < /dev/null > /dev/null 2>&1 &`);
    const ticks = async () => Number(await run('a', 'wc -l < ticks'));
    await cluster.eventually(async () => (await ticks()) > 2);
    faults.cut('node-2', '*');
    const atCut = await ticks();
    expect(await run('a', 'sleep 1; echo alone > note; cat note')).toBe('alone');
    expect(await ticks()).toBe(atCut);
    faults.heal('node-2', '*');
    await cluster.eventually(async () => (await ticks()) > atCut + 2);
    faults.kill('node-2');
    const atKill = await ticks();
    faults.start('node-2');
    await prints('b', "awk '$1 != NR {bad++} END {print NR, bad + 0}' ticks", `${atKill} 0`);
  });
});
