import { expect, test } from 'vitest';
import { collect, gunzip, streamOf, toBytes } from '../../base/lib/encoding/bytes.ts';
import { defaultClusterConfig, kubeadmConfig, previousVersion, racksConfig } from '../config/config.ts';
import { packSandbox, readSandboxData, unpackSandbox } from './sandbox-file.ts';
import type { SandboxRecipe } from './sandbox-recipe.ts';

const content = {
  now: 1_800_000_000_000,
  kept: { 'drydock/file/a.yaml': '"größe 🌊"' },
  store: 'Bytes \u00ff\u0000\n',
};

const packText = async (text: string) =>
  new Blob([await collect(streamOf(toBytes(text)).pipeThrough(new CompressionStream('gzip')))]);
const pack = (value: unknown) => packText(JSON.stringify(value));

test('a file round-trips byte for byte', async () => {
  expect(await unpackSandbox(await packSandbox(content))).toEqual(content);
});

test('files of format 1 stay readable', async () => {
  expect(await unpackSandbox(await pack({ kind: 'DrydockSandbox', format: 1, ...content }))).toEqual(content);
  const written = await gunzip(new Uint8Array(await (await packSandbox(content)).arrayBuffer()));
  expect(JSON.parse(new TextDecoder().decode(written))).toEqual({ kind: 'DrydockSandbox', format: 1, ...content });
});

test('a recipe has format 13 only if it has volumes or images', async () => {
  const faults = { killed: [], cuts: [] };
  const plain: SandboxRecipe = { note: '', config: defaultClusterConfig, files: {}, manifests: '', faults };
  const data = { disks: [{ name: 'pvc-1', extents: [[0, 4] as [number, number]] }], blobs: [], images: [] };
  const file = await packSandbox({ ...plain, data }, new Blob(['disk']));
  expect(await unpackSandbox(file)).toEqual({ ...plain, data });
  await readSandboxData(file, async (take) => expect(await take(4)).toEqual(toBytes('disk')));
  const textOf = async (blob: Blob) => new TextDecoder().decode(await gunzip(new Uint8Array(await blob.arrayBuffer())));
  expect(await textOf(file)).toContain('"format":13,');
  expect(await textOf(await packSandbox(plain))).toContain('"format":2,');
});

test.each([
  ['a text', new Blob(['apiVersion: v1']), /not a Drydock sandbox file, or it is damaged/],
  ['half a file', async () => (await packSandbox(content)).slice(0, 60), /damaged/],
  ['nothing', new Blob([]), /not a Drydock sandbox/],
  ['another program’s file', () => pack({ kind: 'Save' }), /not a Drydock sandbox/],
  ['JSON that is no object', () => pack(null), /not a Drydock sandbox/],
  ['a later format', () => pack({ kind: 'DrydockSandbox', format: 15 }), /newer version/],
  [
    'a negative extent',
    () => packSandbox({ ...content, data: { disks: [{ name: 'a', extents: [[-1, 1]] }], blobs: [], images: [] } }),
    /missing/,
  ],
  ['parts missing', () => pack({ kind: 'DrydockSandbox', format: 1, now: 1, store: '' }), /parts of it are missing/],
  ['wrong parts', () => pack({ kind: 'DrydockSandbox', format: 1, now: 1, store: '', kept: { a: 1 } }), /missing/],
])('%s is refused with a reason', async (_, file, reason) => {
  await expect(unpackSandbox(typeof file === 'function' ? await file() : file)).rejects.toThrow(reason);
});

const recipe: SandboxRecipe = {
  note: 'Mend it <b>',
  config: defaultClusterConfig,
  files: { 'a.yaml': 'kind: Pod' },
  manifests: 'kind: ConfigMap',
  faults: { killed: ['etcd-2'], cuts: [{ a: 'node-1', b: '*' }] },
};

test('a recipe round-trips', async () => {
  expect(await unpackSandbox(await packSandbox(recipe))).toEqual(recipe);
});

test('files and links of format 2 stay readable', async () => {
  expect(await unpackSandbox(await pack({ kind: 'DrydockSandbox', format: 2, ...recipe }))).toEqual(recipe);
});

test('a seed, actions and troubles are format 3, which a version that would leave them out refuses', async () => {
  const faults = { killed: [], cuts: [], troubles: { 'node-1': { frozen: true, loss: 0.5 } } };
  const actions = [
    { after: 0, ready: 0, apply: 'kind: Pod', remove: 'kind: Secret' },
    { after: 9, ready: 1, faults },
  ];
  const file = await packSandbox({ ...recipe, seed: 7, actions });
  expect(await unpackSandbox(file)).toEqual({ ...recipe, seed: 7, actions });
  expect(new TextDecoder().decode(await gunzip(new Uint8Array(await file.arrayBuffer())))).toContain('"format":3');
});

test('a recipe with racks keeps their faults and its files', async () => {
  const faults = { killed: [], cuts: [{ a: 'rack-b', b: '*' }], router: { blockedUdpPorts: [8472], mtu: 1400 } };
  const entries = [{ path: '/home/you/folder', type: 'directory', mode: 0o755 }] as never;
  const sandbox = { ...recipe, config: racksConfig(), faults, entries };
  expect(await unpackSandbox(await packSandbox(sandbox))).toMatchObject(sandbox);
});

test.each([
  [kubeadmConfig(), {}, 7],
  [kubeadmConfig(), { 'kubeadm-installed': '[]' }, 10],
  [kubeadmConfig({ bare: true }), {}, 10],
  [kubeadmConfig({ version: previousVersion }), {}, 10],
])(
  'a kubeadm-style cluster needs format 10 only if earlier releases would set it up again (%#)',
  async (config, blobs, format) => {
    const sandbox = {
      ...content,
      kept: { 'drydock/config': JSON.stringify(config) },
      staticPods: { controlplane: blobs },
    };
    const file = await packSandbox(sandbox);
    expect(new TextDecoder().decode(await gunzip(new Uint8Array(await file.arrayBuffer())))).toContain(
      `"format":${format}`,
    );
    const opened = (await unpackSandbox(file)) as typeof sandbox;
    expect(JSON.parse(opened.kept['drydock/config'])).toEqual(config);
    expect(opened.staticPods).toEqual(sandbox.staticPods);
  },
);

const withFaults = (troubles: object) => ({ faults: { killed: [], cuts: [], troubles } });
const config = (changes: object) => ({ ...defaultClusterConfig, ...changes });
test.each([
  ['parts missing', { manifests: undefined }, /parts of it are missing/],
  ['files that are no texts', { files: { a: 1 } }, /parts of it are missing/],
  [
    'a cluster without end',
    { config: config({ nodes: Array(999).fill({ role: 'worker' }) }) },
    /invalid cluster configuration: .*Too many/,
  ],
  ['a process that is not there', { faults: { killed: ['node-9'], cuts: [] } }, /does not have/],
  ['everything killed', { faults: { killed: ['*'], cuts: [] } }, /does not have/],
  ['a trouble of nobody', withFaults({ 'node-9': { frozen: true } }), /does not have/],
  ['a trouble that is none', withFaults({ 'node-1': { toString: 1 } }), /damaged/],
  ['more lost than there is', withFaults({ 'node-1': { loss: 2 } }), /damaged/],
  ['a seed that is no number', { seed: '7' }, /damaged/],
  ['an action out of time', { actions: [{ after: -1, ready: 0 }] }, /damaged/],
  ['actions without end', { actions: Array(41).fill({ after: 0, ready: 0 }) }, /more than 40 recorded actions/],
  ['faults of a missing router', { faults: { killed: [], cuts: [], router: { mtu: 1400 } } }, /does not have/],
  ['an invalid MTU', { config: racksConfig(), faults: { killed: [], cuts: [], router: { mtu: 1 } } }, /damaged/],
  ['a cut that is none', { faults: { killed: [], cuts: [{ a: 'node-1' }] } }, /does not have/],
])('a recipe with %s is refused with a reason', async (_, changes, reason) => {
  await expect(unpackSandbox(await packSandbox({ ...recipe, ...changes } as never))).rejects.toThrow(reason);
});

test('a full sandbox imports settings, but no invalid cluster and no hidden pending steps', async () => {
  const stored = { 'drydock/arriving': '{}', 'drydock/file/a': '"a"' };
  expect(await unpackSandbox(await packSandbox({ ...content, kept: stored }))).toMatchObject({
    kept: { 'drydock/file/a': '"a"' },
  });
  const broken = packSandbox({ ...content, kept: { 'drydock/config': '{"kind":"Cluster"}' } });
  await expect(broken.then(unpackSandbox)).rejects.toThrow(/invalid cluster configuration/);
});

test.each([
  [5, { addons: ['ingress-nginx'], disabledAddons: ['coredns'] }],
  [6, { addons: ['istio'], addonValues: { istio: { profile: 'minimal' } } }],
  [9, racksConfig()],
  [12, { nodes: [...defaultClusterConfig.nodes, { role: 'worker', runtime: 'hollow', name: 'a' } as const] }],
])('format %i holds the configuration %j, in a recipe and in a backup', async (format, fields) => {
  const config = { ...defaultClusterConfig, ...fields };
  for (const sandbox of [
    { ...recipe, config },
    { ...content, kept: { 'drydock/config': JSON.stringify(config) } },
  ]) {
    const file = await packSandbox(sandbox);
    expect(new TextDecoder().decode(await gunzip(new Uint8Array(await file.arrayBuffer())))).toContain(
      `"format":${format}`,
    );
    expect(await unpackSandbox(file)).toEqual(sandbox);
  }
});

const format12Config = {
  kind: 'Cluster',
  apiVersion: 'drydock.dev/v1alpha1',
  name: 'drydock',
  nodes: [
    { role: 'control-plane' },
    {
      role: 'worker',
      runtime: 'hollow',
      name: 'pool-a-1',
      capacity: { cpu: 1.85, memoryBytes: 3_221_225_472, pods: 108 },
      labels: { 'topology.kubernetes.io/zone': 'zone-a' },
    },
  ],
  controlPlane: { etcd: 1, apiServers: 1, controllerManagers: 1, schedulers: 1 },
  networking: { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' },
};

test('a file of format 12, as 0.7 writes it, stays readable', async () => {
  const json = JSON.stringify({
    kind: 'DrydockSandbox',
    format: 12,
    now: 1_800_000_000_000,
    kept: { 'drydock/config': JSON.stringify(format12Config) },
    data: { disks: [{ name: 'pvc-1', extents: [[4096, 6]] }], blobs: [], images: [] },
    processDisks: {
      pieceSizes: [4, 6],
      disks: [
        {
          name: 'etcd-1',
          blobs: [{ name: 'member', pieces: [0] }],
          logs: [{ name: 'wal', damaged: false, records: [[1, 1]] }],
        },
        { name: 'pool-a-1', blobs: [{ name: 'copy', pieces: [0] }], logs: [] },
      ],
    },
    trash: [{ path: '/home/you/old.yaml', mode: 0o644, time: 2000, reason: 'deleted', size: 7 }],
    tree: [{ name: 'a.yaml', size: 9, mtime: 1000 }],
  });
  const bytes = ['kind: Pod', 'blob', 'record', 'trashed', 'volume'].join('');
  const file = await packText(`${json}\0${bytes}`);

  const wal = { records: [{ index: 1, data: toBytes('record') }], isDamaged: false };
  expect(await unpackSandbox(file)).toEqual({
    now: 1_800_000_000_000,
    kept: { 'drydock/config': JSON.stringify(format12Config) },
    data: { disks: [{ name: 'pvc-1', extents: [[4096, 6]] }], blobs: [], images: [] },
    processDisks: new Map([
      ['etcd-1', { blobs: new Map([['member', toBytes('blob')]]), logs: new Map([['wal', wal]]) }],
      ['pool-a-1', { blobs: new Map([['copy', toBytes('blob')]]), logs: new Map() }],
    ]),
    trash: [{ path: '/home/you/old.yaml', mode: 0o644, time: 2000, reason: 'deleted', content: toBytes('trashed') }],
    entries: [{ path: '/home/you/a.yaml', type: 'file', mode: 0o644, mtime: 1000, content: toBytes('kind: Pod') }],
  });
  await readSandboxData(file, async (take) => expect(await take(6)).toEqual(toBytes('volume')));
});

test('a link of format 12, as 0.7 writes it, stays readable', async () => {
  const link = {
    note: '',
    config: format12Config,
    files: { 'a.yaml': 'kind: Pod' },
    manifests: 'kind: ConfigMap',
    faults: { killed: ['pool-a-1'], cuts: [] },
  };
  expect(await unpackSandbox(await pack({ kind: 'DrydockSandbox', format: 12, ...link }))).toEqual(link);
});

test.each([
  [{ addons: ['linkerd'] }, 'addons[0]: Unsupported value: "linkerd"'],
  [{ addonValues: { istio: {} } }, 'unknown field "addonValues.istio"'],
  [{ addons: ['istio'], addonValues: { istio: 'demo' } }, 'must be an object'],
  [{ addons: 'coredns' }, 'must be a list'],
  [{ addons: ['coredns'], disabledAddons: ['coredns'] }, 'addons requires it'],
])('a link with %j is rejected', async (fields, message) => {
  const file = await pack({
    kind: 'DrydockSandbox',
    format: 5,
    ...recipe,
    config: { ...defaultClusterConfig, ...fields },
  });
  await expect(unpackSandbox(file)).rejects.toThrow(message);
});
