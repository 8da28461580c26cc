// No flag is silently ignored. Each command runs its help examples, and must either read each of its flags or warn
// about it. This finds flags that nothing consults; the parity tests check what they do.

import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { type FlagSpec, Flags } from '../../../src/base/command/flags.ts';
import { examples } from '../../../src/tools/kubectl/help/examples.ts';
import { createKubeconfig } from '../../../src/tools/kubectl/index.ts';
import { globalFlags, ignoredGlobalFlags } from '../../../src/tools/kubectl/kube.ts';
import { allCommands, argumentsOf } from '../../../src/tools/kubectl/testing/all-commands.ts';
import { type KubectlFixture, startFixture } from './our-kubectl.ts';

const pem = (type: string) => `-----BEGIN ${type}-----\n-----END ${type}-----\n`;
const files = {
  'app.env': 'A=b\n',
  'tls.crt': pem('CERTIFICATE'),
  'tls.key': pem('PRIVATE KEY'),
  'config.json': '{}',
  'site/index.html': '',
  'patch.yaml': 'spec: {replicas: 2}\n',
  'overlays/production/kustomization.yaml': 'configMapGenerator: [{name: a}]\n',
  'node.yaml': 'apiVersion: v1\nkind: Node\nmetadata: {name: node-1}\n',
  'event.yaml': 'apiVersion: v1\nkind: Event\nmetadata: {name: e}\ninvolvedObject: {namespace: default}\n',
};
const generated = {
  'account.yaml': ['create sa default'],
  'pod.yaml': [
    `run web --image=nginx -l app=web --override-type=json --overrides='${JSON.stringify([
      { op: 'add', path: '/spec/nodeName', value: 'node-1' },
      { op: 'add', path: '/spec/volumes', value: [{ name: 'v', emptyDir: {} }] },
      { op: 'add', path: '/spec/containers/0/name', value: 'nginx' },
    ])}'`,
  ],
  'web.yaml': ['create deploy web --image=nginx'],
  'rbac.yaml': ['create role r --verb=get --resource=pods', 'create rolebinding developers --role=r'],
  'manifests/all.yaml': [
    'create svc clusterip web --tcp=80',
    'create cm app --from-literal=mode=a',
    'create secret generic db',
  ],
};

/** Arguments for the code paths that no example reaches. */
const moreUses: Record<string, string[]> = {
  'apply set-last-applied': ['-f node.yaml'],
  'certificate approve': ['-f node.yaml', 'Approved'],
  'certificate deny': ['-f node.yaml', 'Denied'],
  'config set-cluster': ['a --insecure-skip-tls-verify --proxy-url=a --tls-server-name=a'],
  'config set-credentials': [
    'a --username=a --password=a --auth-provider=a --exec-command=a --exec-api-version=a --exec-arg=a --exec-env=a=b --exec-interactive-mode=Never --exec-provide-cluster-info',
  ],
  debug: ['web --copy-to=b --image=busybox --share-processes --attach=false'],
  delete: ['pod web --ignore-not-found'],
  'rollout resume': ['deployment/paused'],
  run: ['b --image=nginx --attach=false', 'web --image=nginx --rm -i'],
  'set env': ['deployment/web --from=cm/app --list', 'deployment/web A=1 A=2'],
};

const usage = { cpu: '1m', memory: '1Mi' };
const metrics = { items: [{ metadata: { name: 'node-1' }, usage, containers: [{ name: 'a', usage }] }] };

let world: KubectlFixture;
beforeAll(async () => {
  world = await startFixture();
  for (const [name, text] of Object.entries(files)) world.files.set(name, text);
  for (const [name, lines] of Object.entries(generated)) {
    const results = await Promise.all(lines.map((line) => world.ours(`${line} --dry-run=client -o yaml`)));
    world.files.set(name, results.map(({ out }) => out).join('---\n'));
  }
  expect(await world.ours(`apply -f ${Object.keys(generated)}`)).toMatchObject({ code: 0 });
  expect(await world.ours('create -f node.yaml,event.yaml')).toMatchObject({ code: 0 });
  await world.ours(`patch pod web --subresource=status -p '{"status":{"phase":"Running"}}'`);
  const { metadata, spec } = JSON.parse((await world.ours('get deploy web -o json')).out);
  const ownedBy = (kind: string) => [{ apiVersion: 'apps/v1', kind, name: 'web', uid: metadata.uid, controller: true }];
  const items = [
    { kind: 'Deployment', metadata: { name: 'paused' }, spec: { ...spec, paused: true } },
    {
      kind: 'ReplicaSet',
      metadata: {
        name: 'web',
        labels: metadata.labels,
        annotations: { 'deployment.kubernetes.io/revision': '1' },
        ownerReferences: ownedBy('Deployment'),
      },
      spec,
    },
    { kind: 'DaemonSet', metadata: { name: 'web' }, spec },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'daemon', ownerReferences: ownedBy('DaemonSet') },
      spec: { ...spec.template.spec, nodeName: 'node-1' },
    },
  ];
  world.files.set('more.json', items.map((item) => JSON.stringify({ apiVersion: 'apps/v1', ...item })).join('\n'));
  expect(await world.ours('create -f more.json --validate=false')).toMatchObject({ code: 0 });
}, 60_000);
afterAll(() => world.stop());
afterEach(() => vi.restoreAllMocks());

/** Writes are acknowledged but not stored, so that all examples see the same objects. */
async function readOnlyFetch(path: string, init: RequestInit = {}): Promise<Response> {
  if (/metrics.k8s.io\/v1beta1\//.test(path)) return Response.json(metrics);
  if (/\/(log|exec|attach)\?/.test(path)) return new Response('', { status: 503 });
  if (path.includes('certificatesigningrequests/'))
    return Response.json({
      apiVersion: 'certificates.k8s.io/v1',
      kind: 'CertificateSigningRequest',
      metadata: { name: 'ann' },
      status: { conditions: [{ type: path.split('/').at(-1) }] },
    });
  if (init.method === 'POST') return new Response(init.body);
  return world.fetch(path, init.method === 'GET' ? init : {});
}

/** Runs a command, and interrupts it once it starts to wait. */
function run(line: string) {
  const interrupt = new AbortController();
  return world.ours(line, {
    fetch(path, init) {
      if (/watch=true|\/eviction/.test(path)) interrupt.abort();
      return readOnlyFetch(path, init);
    },
    previewApi: () => interrupt.abort(),
    preview: async () => void interrupt.abort(),
    signal: interrupt.signal,
    config: createKubeconfig(),
    ports: new Map(),
    edit: async (text) => text.replace('app: web', 'app: edited'),
  });
}

async function unreadFlags(flags: FlagSpec[], lines: string[]): Promise<string[]> {
  const spies = [vi.spyOn(Flags.prototype, 'string'), vi.spyOn(Flags.prototype, 'list')];
  for (const line of lines) await run(line);
  const read = new Set(spies.flatMap((spy) => spy.mock.calls.flat()));
  return flags.map(({ name }) => name).filter((name) => !read.has(name));
}

async function expectWarnings(path: string, flags: FlagSpec[], ignored: Record<string, string>) {
  for (const [name, reason] of Object.entries(ignored)) {
    const value = flags.find((flag) => flag.name === name)?.default || 'x';
    expect((await run(`${path} --${name}='${value}'`)).err).toContain(`Warning: --${name} is ignored: ${reason}\n`);
  }
}

test.each(allCommands.filter(([, { flags }]) => flags?.length))(
  '%s reads or warns about each flag',
  async (path, { flags = [], ignoredFlags = {} }) => {
    const lines = [
      ...Object.values(examples[path]!).map(argumentsOf),
      ...(moreUses[path] ?? []).map((rest) => `${path} ${rest}`),
    ];
    const asYaml = lines.map((line) => line.replace(path, `${path} -o yaml`));
    expect(
      await unreadFlags(
        flags.filter(({ name }) => !ignoredFlags[name]),
        [...lines, ...asYaml],
      ),
    ).toEqual([]);
    await expectWarnings(path, flags, ignoredFlags);
  },
  60_000,
);

test('each global flag is read or warned about', async () => {
  expect((await unreadFlags(globalFlags, ['get pods'])).sort()).toEqual(Object.keys(ignoredGlobalFlags));
  await expectWarnings('get pods', globalFlags, ignoredGlobalFlags);
  expect((await run('get pods --server=https://other.example')).err).toContain('--server is ignored');
});
