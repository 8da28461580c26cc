// Conformance: volumes. Named after the official tests. Those that inspect the same files of one pod share a table.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { quantityValue } from '../../../src/kubernetes/api/quantity.ts';
import { configMaps, namespaces, nodes, pods, secrets } from '../../../src/kubernetes/client/index.ts';
import { noImage } from '../../../src/nodes/machine/testing/image.ts';
import { isRunning, type LinuxNode, startLinuxNode, waits } from './linux-node.ts';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const data = { 'data-1': 'value-1', 'data-2': 'value-2' };
const items = [{ key: 'data-2', path: 'path/to/data-2' }];
const only = (mode: number) => [{ key: 'data-2', path: 'path/to/data-2', mode }];
const field = (path: string, fieldPath: string) => ({ path, fieldRef: { fieldPath } });
const resource = (path: string, name: string, containerName = 'main') => ({
  path,
  resourceFieldRef: { containerName, resource: name },
});
const downward = [
  field('name', 'metadata.name'),
  field('labels', 'metadata.labels'),
  field('annotations', 'metadata.annotations'),
  ...['limits.cpu', 'limits.memory', 'requests.cpu', 'requests.memory'].map((name) => resource(name, name)),
];

/** Each source as a standalone and a projected volume, named as in the official tests. */
const sources: Record<string, (more: object) => object> = {
  ConfigMap: (more) => ({ configMap: { name: 'settings', ...more } }),
  'Projected configMap': ({ defaultMode, ...more }: { defaultMode?: number }) => ({
    projected: { defaultMode, sources: [{ configMap: { name: 'settings', ...more } }] },
  }),
  Secrets: (more) => ({ secret: { secretName: 'hidden', ...more } }),
  'Projected secret': ({ defaultMode, ...more }: { defaultMode?: number }) => ({
    projected: { defaultMode, sources: [{ secret: { name: 'hidden', ...more } }] },
  }),
};

const variants: [what: string, more: object, path: string, shows: string][] = [
  ['should be consumable from pods in volume', {}, 'data-1', '644 value-1'],
  ['should be consumable from pods in volume with defaultMode set', { defaultMode: 0o400 }, 'data-1', '400 value-1'],
  ['should be consumable from pods in volume with mappings', { items }, 'path/to/data-2', '644 value-2'],
  [
    'should be consumable from pods in volume with mappings and Item mode set',
    { items: only(0o400) },
    'path/to/data-2',
    '400 value-2',
  ],
];

skipIf(noImage).describe('volumes', { timeout: 180_000 }, () => {
  let node: LinuxNode;

  /** Mounts volumes at /v/0, /v/1, ... of one pod and waits until it runs. */
  const mountAll = async (
    name: string,
    volumes: object[],
    spec: object = {},
    container: object = {},
    more: object = {},
  ) => {
    const named = volumes.map((volume, i) => ({ name: `v${i}`, ...volume }));
    const volumeMounts = named.map((volume, i) => ({ name: volume.name, mountPath: `/v/${i}` }));
    await node.sleeper(name, { volumes: named, ...spec }, { volumeMounts, ...container }, more);
    await node.until(name, isRunning);
  };

  beforeAll(async () => {
    node = await startLinuxNode();
    const metadata = { name: 'settings', namespace: 'default' };
    const binaryData = { bytes: Buffer.from([0, 255, 10, 7]).toString('base64') };
    await node.client.create(configMaps, { metadata, data, binaryData });
    const hidden = Object.fromEntries(Object.entries(data).map(([key, text]) => [key, base64(text)]));
    await node.client.create(secrets, { metadata: { ...metadata, name: 'hidden' }, data: hidden });
  }, 180_000);
  afterAll(() => node?.stop());

  test('ConfigMap, Secrets and their projections: every way to consume them, as root', async () => {
    const cases = Object.entries(sources).flatMap(([kind, source]) =>
      variants.map(([what, more, path, shows]) => ({ name: `${kind} ${what}`, volume: source(more), path, shows })),
    );
    await mountAll(
      'files',
      cases.map(({ volume }) => volume),
    );
    const script = cases
      .map(({ path }, i) => `echo "$(stat -Lc %a /v/${i}/${path}) $(cat /v/${i}/${path})"`)
      .join('; ');
    const seen = (await node.sh('files', script)).split('\n');
    for (const [i, { name, shows }] of cases.entries()) expect(seen[i], name).toBe(shows);
    // ConfigMap binary data should be reflected in volume
    expect(await node.sh('files', 'od -An -tu1 /v/0/bytes | xargs')).toBe('0 255 10 7');
  });

  test('... as non-root, with mappings, and as non-root with defaultMode and fsGroup set', async () => {
    const securityContext = { runAsUser: 1000, fsGroup: 1001 };
    const volumes = Object.values(sources).flatMap((source) => [source({ items }), source({ defaultMode: 0o440 })]);
    await mountAll('guest', volumes, { securityContext });
    const script = volumes
      .map((_, i) => (i % 2 ? `stat -Lc '%a %g' /v/${i}/data-1; cat /v/${i}/data-1` : `cat /v/${i}/path/to/data-2`))
      .join('; echo; ');
    const seen = (await node.sh('guest', script)).split(/\n+/);
    expect(seen).toEqual(volumes.flatMap((_, i) => (i % 2 ? ['440 1001', 'value-1'] : ['value-2'])));
  });

  test('Downward API volume and Projected downwardAPI: names, labels, limits and requests, defaults, modes, updates', async () => {
    const resources = { limits: { cpu: '1250m', memory: '64Mi' }, requests: { cpu: '250m', memory: '32Mi' } };
    const volumes = [
      { downwardAPI: { items: downward, defaultMode: 0o400 } },
      { projected: { defaultMode: 0o400, sources: [{ downwardAPI: { items: downward } }] } },
      {
        downwardAPI: {
          items: [{ ...field('name', 'metadata.name'), mode: 0o440 }, resource('cpu', 'limits.cpu', 'free')],
        },
      },
      // Projected combined should project all components that make up the projection API
      {
        projected: {
          sources: [
            { configMap: { name: 'settings', items: [{ key: 'data-1', path: 'c' }] } },
            { secret: { name: 'hidden', items: [{ key: 'data-2', path: 's' }] } },
            { downwardAPI: { items: [field('d', 'metadata.name')] } },
          ],
        },
      },
    ];
    const named = volumes.map((volume, i) => ({ name: `v${i}`, ...volume }));
    const volumeMounts = named.map(({ name }, i) => ({ name, mountPath: `/v/${i}` }));
    const command = ['sleep', '100000'];
    const containers = [
      { name: 'main', image: 'busybox:1.37', command, resources, volumeMounts },
      { name: 'free', image: 'busybox:1.37', command },
    ];
    await node.sleeper('self', { volumes: named, containers }, {}, { labels: { a: '1' }, annotations: { b: '2' } });
    await node.until('self', isRunning);
    for (const i of [0, 1]) {
      const files = 'name labels annotations limits.cpu limits.memory requests.cpu requests.memory';
      const seen = await node.sh('self', `cd /v/${i}; stat -Lc %a name; for f in ${files}; do cat $f; echo; done`);
      expect(seen.split('\n')).toEqual(['400', 'self', 'a="1"', 'b="2"', '2', '67108864', '1', '33554432']);
    }
    expect(await node.sh('self', 'stat -Lc %a /v/2/name; cat /v/2/cpu')).toBe('440\n1');
    expect(await node.sh('self', 'cd /v/3; cat c; echo; cat s; echo; cat d')).toBe('value-1\nvalue-2\nself');
    const patch = { metadata: { labels: { a: '3' }, annotations: { b: '4' } } };
    await node.client.patch(pods, { namespace: 'default', name: 'self' }, 'application/merge-patch+json', patch);
    const now = () => node.sh('self', 'cat /v/0/labels /v/0/annotations /v/1/labels /v/1/annotations');
    await expect.poll(now, { timeout: 90_000 }).toBe('a="3"b="4"a="3"b="4"');
  });

  test('... should set mode on item file, and provide node allocatable as the limit that is not set', async () => {
    const files = [{ ...resource('cpu', 'limits.cpu'), mode: 0o440 }, resource('memory', 'limits.memory')];
    await mountAll('unlimited', [
      { downwardAPI: { items: files } },
      { projected: { sources: [{ downwardAPI: { items: files } }] } },
    ]);
    const { cpu = '', memory = '' } = (await node.client.list(nodes)).items[0]?.status?.allocatable ?? {};
    const allocatable = [cpu, memory].map((amount) => String(quantityValue(amount)));
    for (const i of [0, 1]) {
      const seen = await node.sh('unlimited', `cd /v/${i}; stat -Lc %a cpu; cat cpu; echo; cat memory`);
      expect(seen.split('\n')).toEqual(['440', ...allocatable]);
    }
  });

  test('Secrets should be able to mount in a volume regardless of a different secret existing with same name in different namespace', async () => {
    await node.client.create(namespaces, { metadata: { name: 'other' }, spec: {} });
    const metadata = { namespace: 'other', name: 'hidden' };
    await node.client.create(secrets, { metadata, data: { 'data-1': base64('theirs') } });
    await mountAll('ours', [{ secret: { secretName: 'hidden' } }]);
    expect(await node.sh('ours', 'cat /v/0/data-1')).toBe('value-1');
  });

  test('EmptyDir wrapper volumes should not conflict, and should not cause race condition when used for configmaps', async () => {
    const names = Array.from({ length: 20 }, (_, i) => `many-${i}`);
    for (const name of names)
      await node.client.create(configMaps, { metadata: { namespace: 'default', name }, data: { k: name } });
    const volumes = [...names.map((name) => ({ configMap: { name } })), { secret: { secretName: 'hidden' } }];
    const racing = ['racing-1', 'racing-2', 'racing-3'];
    await Promise.all(racing.map((pod) => mountAll(pod, volumes)));
    const script = `cat ${names.map((_, i) => `/v/${i}/k`).join(' ')} /v/${names.length}/data-1`;
    for (const pod of racing) expect(await node.sh(pod, script)).toBe(`${names.join('')}value-1`);
  });

  test('ConfigMap, Secrets and their projections: updates and optional updates should be reflected in volume', async () => {
    const metadata = { namespace: 'default', name: 'late' };
    const volumes = [
      { configMap: { name: 'late', optional: true } },
      { projected: { sources: [{ configMap: { name: 'late', optional: true } }] } },
      { secret: { secretName: 'late', optional: true } },
      { projected: { sources: [{ secret: { name: 'late', optional: true } }] } },
    ];
    await mountAll('watcher', volumes);
    const all = () => node.sh('watcher', 'for i in 0 1 2 3; do cat /v/$i/k 2> /dev/null || printf -; done');
    expect(await all()).toBe('----');
    await node.client.create(configMaps, { metadata, data: { k: 'a' } });
    await node.client.create(secrets, { metadata, data: { k: base64('b') } });
    await expect.poll(all, { timeout: 90_000 }).toBe('aabb');
    await node.client.patch(configMaps, metadata, 'application/merge-patch+json', { data: { k: 'c' } });
    await node.client.delete(secrets, metadata);
    await expect.poll(all, { timeout: 90_000 }).toBe('cc--');
  });

  test.each([
    ['root', {}],
    ['non-root', { securityContext: { runAsUser: 1001 } }],
  ])(
    'EmptyDir volumes should support (%s, 0644, 0666 and 0777; default and tmpfs), with the correct mode',
    async (name, spec) => {
      const pod = `empty-${name}`;
      await mountAll(pod, [{ emptyDir: {} }, { emptyDir: { medium: 'Memory' } }], spec);
      const write = 'for m in 644 666 777; do echo new > $m; chmod $m $m; stat -c %a $m; cat $m; done';
      for (const i of [0, 1]) {
        const seen = await node.sh(pod, `cd /v/${i}; stat -c %a .; ${write}`);
        expect(seen.split('\n')).toEqual(['777', '644', 'new', '666', 'new', '777', 'new']);
      }
      expect(await node.sh(pod, 'awk \'$2 == "/v/1" {print $3}\' /proc/mounts')).toBe('tmpfs');
    },
  );

  test('EmptyDir volumes pod should support shared volumes between containers', async () => {
    const volumeMounts = [{ name: 'v', mountPath: '/v' }];
    const writer = {
      name: 'writer',
      image: 'busybox:1.37',
      command: ['sh', '-c', 'echo shared > /v/f; sleep 100000'],
      volumeMounts,
    };
    const reader = { name: 'main', image: 'busybox:1.37', command: ['sleep', '100000'], volumeMounts };
    await node.sleeper('shared', { volumes: [{ name: 'v', emptyDir: {} }], containers: [reader, writer] });
    await node.until(
      'shared',
      ({ status }) => (status?.containerStatuses ?? []).filter(({ ready }) => ready).length === 2,
    );
    await expect.poll(() => node.sh('shared', 'cat /v/f'), { timeout: 30_000 }).toBe('shared');
  });

  test('Subpath Atomic writer volumes should support subpaths with configmap, secret, downward and projected pod, also over an existing file', async () => {
    const volumes = [
      { name: 'v0', configMap: { name: 'settings' } },
      { name: 'v1', secret: { secretName: 'hidden' } },
      { name: 'v2', downwardAPI: { items: [field('data-1', 'metadata.name')] } },
      { name: 'v3', projected: { sources: [{ configMap: { name: 'settings' } }] } },
    ];
    const at = ['/a', '/b', '/c', '/etc/passwd'];
    const volumeMounts = volumes.map(({ name }, i) => ({ name, mountPath: at[i], subPath: 'data-1' }));
    await node.sleeper('parts', { volumes }, { volumeMounts });
    await node.until('parts', isRunning);
    expect(await node.sh('parts', `for f in ${at.join(' ')}; do cat $f; echo; done`)).toBe(
      'value-1\nvalue-1\nparts\nvalue-1',
    );
  });

  test('Variable Expansion should allow substituting values in a volume subpath, succeed in writing them, and fail for backticks and absolute paths until they are fixed', async () => {
    const env = [{ name: 'PART', valueFrom: { fieldRef: { fieldPath: "metadata.annotations['part']" } } }];
    const start = (name: string, part: string) => {
      const volumeMounts = [
        { name: 'v', mountPath: '/part', subPathExpr: '$(PART)' },
        { name: 'v', mountPath: '/whole' },
      ];
      const volumes = [{ name: 'v', emptyDir: {} }];
      return node.sleeper(name, { volumes }, { env, volumeMounts }, { annotations: { part } });
    };
    await start('good', 'foo/bar');
    await start('absolute', '/tmp');
    await start('ticks', '..');
    await node.until('good', isRunning);
    expect(await node.sh('good', 'echo x > /part/file; cat /whole/foo/bar/file')).toBe('x');
    await node.until('absolute', (pod) => waits(pod).startsWith('CreateContainerConfigError'));
    await node.until('ticks', (pod) => waits(pod).startsWith('CreateContainerConfigError'));
    const fixed = { metadata: { annotations: { part: 'mended' } } };
    await node.client.patch(pods, { namespace: 'default', name: 'absolute' }, 'application/merge-patch+json', fixed);
    await node.until('absolute', isRunning);
  });

  test('ImageVolume should succeed with pod and pull policy of Always, and fail for an image or a subPath that is not there', async () => {
    const start = (name: string, reference: string, subPath: string) => {
      const volumeMounts = [
        { name: 'v', mountPath: '/whole' },
        { name: 'v', mountPath: '/part', subPath },
      ];
      const volumes = [{ name: 'v', image: { reference, pullPolicy: 'Always' } }];
      return node.sleeper(name, { volumes }, { volumeMounts });
    };
    await start('layers', 'alpine:3.22', 'etc/os-release');
    await start('no-image', 'alpine:0.1', 'etc');
    await start('no-path', 'alpine:3.22', 'nothing');
    await start('way-out', 'alpine:3.22', 'var/run');
    await node.until('layers', isRunning);
    expect(await node.sh('layers', 'grep ^ID= /part; ls /whole/bin/busybox; touch /whole/x')).toBe(
      'ID=alpine\n/whole/bin/busybox\ntouch: /whole/x: Read-only file system',
    );
    await node.until('no-image', (pod) => /ImagePull.*alpine:0\.1/.test(waits(pod)));
    await node.until('no-path', (pod) => /ImageVolumeMountFailed.*no such file/.test(waits(pod)));
    await node.until('way-out', (pod) => /ImageVolumeMountFailed.*leads out/.test(waits(pod)));
  });
});
