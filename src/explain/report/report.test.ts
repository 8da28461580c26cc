import { describe, expect, test } from 'vitest';
import { managerName } from '../../kubernetes/api/addon-state.ts';
import { defineCauses } from '../causes/cause.ts';
import { keyOf } from '../cluster-reader.ts';
import { dockerContainerKind, field, logged } from '../observation.ts';
import { event, type Fixture, fakeCluster, object, pod, service, tcp } from '../testing/fake-cluster.ts';
import { maxReportLength } from './markdown.ts';
import { createReport, objectReport } from './report.ts';

const { wrongPassword, dialsItself } = defineCauses({
  wrongPassword: () => 'The password may be wrong.',
  dialsItself: (_: { host: string }) => 'It dials itself.',
});

const reportOn = (fixtures: Fixture[]) => objectReport(fakeCluster(fixtures), keyOf(fixtures[0]!));
const titlesIn = (report: string) =>
  [...report.matchAll(/^# (\w+ [\w-]+).*\n(?:\$|# Summarized from:) kubectl (?:get|describe) \S+[/ ]\w/gm)].map(
    ([, title]) => title,
  );

const secret = (name: string, data: Record<string, string>) =>
  object('Secret', name, { data: Object.fromEntries(Object.entries(data).map(([key, value]) => [key, btoa(value)])) });
const ownedBy = (kind: string, name: string) => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }],
});

describe('the report on a workload', () => {
  const container = {
    name: 'main',
    image: 'app:1',
    terminationMessagePath: '/dev/termination-log',
    envFrom: [{ configMapRef: { name: 'settings' } }, { secretRef: { name: 'login' } }],
  };
  const spec = {
    containers: [container],
    serviceAccountName: 'robot',
    volumes: [{ name: 'other', persistentVolumeClaim: { claimName: 'files' } }],
  };
  const template = { metadata: { labels: { app: 'web' } }, spec };
  const noise = { managedFields: [], annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{}' } };
  const fixtures = [
    object('Deployment', 'web', { spec: { replicas: 1, selector: { matchLabels: { app: 'web' } }, template } }, noise),
    object('ReplicaSet', 'web-1', { spec: { replicas: 1, template } }, ownedBy('Deployment', 'web')),
    pod('web-1-a', {
      spec,
      metadata: { ...ownedBy('ReplicaSet', 'web-1'), labels: { app: 'web' } },
      log: 'cannot reach cache:6379 with hunter22',
      listeners: [tcp(8080, '127.0.0.1')],
      containers: [{ name: 'main', argv: [], imageArgv: ['python', 'app.py'], uid: 1000 }],
      files: [
        {
          name: 'main',
          complete: true,
          paths: ['/app/app.py'],
          lines: [{ path: '/app/app.py', number: 3, text: 'app.run()' }],
        },
      ],
    }),
    ...service('web'),
    object('Ingress', 'site', { spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } } }),
    object('NetworkPolicy', 'deny', { spec: { podSelector: {}, policyTypes: ['Ingress'] } }),
    object('ConfigMap', 'settings', { data: { DB_HOST: 'db.shop.svc' } }),
    object('ConfigMap', 'other', { data: { note: 'unrelated' } }),
    secret('login', { PASSWORD: 'hunter22\n' }),
    object('PersistentVolumeClaim', 'files', { spec: {} }),
    object('ServiceAccount', 'robot'),
    object('RoleBinding', 'reads', {
      subjects: [{ kind: 'ServiceAccount', name: 'robot' }],
      roleRef: { kind: 'Role', name: 'reader' },
    }),
    object('Role', 'reader', { rules: [] }),
    ...service('db'),
    pod('db', { container: { env: [{ name: 'POSTGRES_PASSWORD', value: 'hunter22' }] }, log: 'ready for connections' }),
    ...service('cache'),
    object('Event', 'e', {
      type: 'Warning',
      reason: 'FailedCreate',
      message: 'exceeded quota',
      involvedObject: { kind: 'ReplicaSet', name: 'web-1' },
    }),
    event('elsewhere', 'Pulled', 'unrelated'),
    object('Event', 'routine', {
      type: 'Normal',
      reason: 'SuccessfulCreate',
      involvedObject: { kind: 'Deployment', name: 'web' },
    }),
  ];

  test('has the objects that it refers to, that select it, and that its settings and log name', async () => {
    const report = await reportOn(fixtures);
    expect(titlesIn(report).sort()).toEqual([
      ...['ConfigMap settings', 'Deployment web', 'Ingress site', 'NetworkPolicy deny', 'PersistentVolumeClaim files'],
      ...['Pod db', 'Pod web-1-a', 'Role reader', 'RoleBinding reads', 'Secret login', 'Service cache', 'Service db'],
      ...['Service web', 'ServiceAccount robot'],
    ]);
    expect(report).toContain('configmap/other');
    expect(report).not.toMatch(/unrelated|managedFields|last-applied|termination-log|SuccessfulCreate|node\/node-1/);
  });

  test.each([
    '$ kubectl get deployment/web -n shop -o yaml',
    '$ kubectl logs db -n shop -c main\nready for connections',
    'Warning  FailedCreate  ReplicaSet/web-1  exceeded quota',
    'listens on TCP 127.0.0.1:8080',
    'runs as user 1000',
    '/app/app.py:3: app.run()',
    'spec:\n  nodeName: node-1\nstatus:',
  ])('shows %j', async (text) => {
    expect(await reportOn(fixtures)).toContain(text);
  });

  test('shows that two secrets differ only by a newline', async () => {
    const report = await reportOn(fixtures);
    expect(report).not.toContain('hunter');
    expect(report).toContain("PASSWORD: '[redacted 1] (9 bytes; ends with a newline)'");
    expect(report).toContain("- name: POSTGRES_PASSWORD\n      value: '[redacted 1]'");
  });

  test('has only what the user may read, and still masks the Secrets that they may not', async () => {
    const readable = fixtures.filter(({ kind }) => kind !== 'Secret' && kind !== 'ConfigMap');
    const report = await objectReport(fakeCluster(fixtures), keyOf(fixtures[0]!), {
      userReader: fakeCluster(readable),
    });
    expect(report).toContain('cannot reach cache:6379 with [redacted 1]');
    expect(report).not.toMatch(/db\.shop\.svc|Secret login/);
  });
});

test('the report on a pod without a node has the taints and requests of the nodes', async () => {
  const report = await reportOn([
    object('Pod', 'web', { spec: { containers: [{ name: 'main' }] }, status: { phase: 'Pending' } }),
    object('Node', 'node-1', { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } }),
    pod('big', { container: { resources: { requests: { cpu: '2' } } } }),
  ]);
  expect(report).toMatch(/Summarized from: kubectl describe nodes\n.*- shop\/big cpu=2\n.*key: gpu/s);
});

test("of the cluster's own pods on a request's path, the report has only the logs", async () => {
  const fixtures = [pod('web'), pod('proxy', { metadata: { namespace: 'kube-system' }, log: 'upstream refused' })];
  const reader = fakeCluster(fixtures);
  const why = { state: 'failed', sentence: '', path: fixtures.map(keyOf) };
  const report = await createReport(reader, { title: 'GET /', why, userReader: reader });
  expect(titlesIn(report)).toEqual(['Pod web']);
  expect(report).toContain('upstream refused');
});

test("a request that ends at an add-on's proxy brings the Ingresses that it did not match", async () => {
  const proxy = object('Service', 'proxy', { spec: {} }, { namespace: 'edge' });
  const reader = fakeCluster([
    object('Namespace', 'edge', {}, { namespace: undefined, managedFields: [{ manager: managerName }] }),
    proxy,
    object('Ingress', 'site', { spec: { rules: [{ host: 'shop.test' }] } }),
  ]);
  const why = { state: 'failed', sentence: '', path: [keyOf(proxy)] };
  expect(titlesIn(await createReport(reader, { title: 'GET /', why, userReader: reader }))).toContain('Ingress site');
});

test("the report on a Node has the end of its kubelet's journal", async () => {
  const services = [{ name: 'kubelet', log: ['started', 'lease not renewed'] }];
  const reader = { ...fakeCluster([]), servicesOf: async () => ({ services: services as never }) };
  const why = { state: 'stuck', sentence: '', about: { kind: 'Node', name: 'node-1' } };
  expect(await createReport(reader, { title: 'Node node-1', why, userReader: reader })).toContain(
    '$ ssh node-1 journalctl -u kubelet -n 2\nstarted\nlease not renewed',
  );
});

test('a long log keeps its distinct lines and both ends, and says how to get the rest', async () => {
  const probes = Array.from({ length: 50 }, (_, i) => `10.0.0.${i} "GET /" ${i === 20 ? 500 : 200}`);
  const words = Array.from(
    { length: 900 },
    (_, i) => `${i.toString(36).replace(/\d/g, (digit) => 'ABCDEFGHIJ'[+digit]!)} ${'long '.repeat(20)}`,
  );
  const report = await reportOn([pod('web', { log: ['started', ...probes, ...words, 'stopped'].join('\n') })]);
  expect(report.length).toBeLessThanOrEqual(maxReportLength);
  expect(report).toContain('started\n10.0.0.0 "GET /" 200  (and 46 similar lines left out)\n10.0.0.20 "GET /" 500\n');
  expect(report).toMatch(/lines left out …\n.*\nstopped\n/s);
  expect(report).toContain('kubectl logs web -n shop -c main  # Pod web, container main (shortened)');
});

test('a traceback that follows each restart is shown once', async () => {
  const run = (i: number) => [`${i} starting`, 'Traceback:', 'File "a.py"', 'KeyError: a', `${i} exiting`];
  const report = await reportOn([pod('web', { log: [...[1, 2, 3].flatMap(run), 'ready'].join('\n') })]);
  expect(report).toContain(`${run(1).join('\n')}\n… 9 lines like earlier ones left out …\n3 exiting\nready`);
});

test('the report on a container labels its findings, and needs no API server', async () => {
  const key = { kind: dockerContainerKind, name: 'api' };
  const findings = [
    wrongPassword({ basis: 'inferred', evidence: [field(key, 'Config.Env[DB_PASSWORD]', 'sunshine')] }),
    dialsItself({ host: 'starlight', evidence: [logged(key, undefined, ['sunshine at 127.0.0.1'])] }),
  ];
  const report = await createReport(fakeCluster([]), {
    title: 'GET http://localhost/',
    why: { state: 'failed', sentence: 'It returned 500.', findings, ruledOut: ['It runs.'], about: key },
    settings: [{ name: 'SECRET', value: 'starlight\n', isSecret: true }],
    headers: ['Host: shop.example.com', 'Authorization: Bearer abc'],
    userReader: undefined,
    sourcesOf: async () => [
      { title: 'api', command: 'docker inspect api', content: { Config: { Env: ['DB_PASSWORD=sunshine'] } } },
      { title: 'compose.yaml', command: 'cat compose.yaml', content: 'environment:\n  DB_PASSWORD: moonlight' },
      { section: 'Logs', title: 'Log', command: 'docker logs api', content: 'read starlight' },
    ],
  });
  expect(report).toContain('GET http://localhost/: failed\nIt returned 500. It dials itself.\n');
  expect(report).toContain(
    'It dials itself.\n\nOther findings:\n- [inferred] The password may be wrong.\n\nEnvironment',
  );
  expect(report).toContain('# Summarized from: docker logs api\nContainer api logged:\n  [redacted 2] at 127.0.0.1');
  expect(report).toContain('- DB_PASSWORD=[redacted 2]');
  expect(report).toMatch(/DB_PASSWORD: \[redacted [3-9]\]/);
  expect(report).toContain('shop.example.com');
  expect(report).not.toMatch(/sunshine|moonlight|starlight|abc/);
});

test('the report on an outage has the manifest and log of the static pod', async () => {
  const encode = (text: string) => new TextEncoder().encode(text);
  const labels = { 'io.kubernetes.pod.name': 'etcd-cp' };
  const runtime = {
    listContainers: async () => [{ id: 'c1', state: 'exited', labels }],
    logs: () => [{ content: encode('unknown flag --data\n') }],
  };
  const reader = {
    ...fakeCluster([]),
    processes: [{ name: 'etcd-1', role: 'etcd', state: 'failed' }],
    hostOf: async () => ({ name: 'cp', files: { read: async () => encode('- --data=/x') }, runtime: runtime as never }),
  };
  const report = await createReport(reader, {
    title: 'pod/a',
    why: { state: 'unknown', sentence: '' },
    userReader: undefined,
  });
  expect(report).toContain('$ ssh cp sudo cat /etc/kubernetes/manifests/etcd.yaml\n- --data=/x');
  expect(report).toContain('$ ssh cp sudo crictl logs c1\nunknown flag --data');
});

test('a report says that the cluster is rewound or paused, or that its API server is down', async () => {
  const web = pod('web');
  const reader = fakeCluster([web]);
  expect(await objectReport(reader, keyOf(web))).not.toContain('Note:');
  for (const timeline of ['rewound', 'paused'] as const) {
    expect(await objectReport(reader, keyOf(web), { timeline })).toContain(`Note: The cluster is ${timeline}.`);
  }
  const processes = [{ name: 'kube-apiserver-1', role: 'kube-apiserver', state: 'killed' }];
  const report = await objectReport({ ...reader, processes }, keyOf(web));
  expect(report).toContain('Note: No API server is running');
  expect(report).toContain("# The cluster's processes\nNAME");
});

test('a folder that is both the project and a mount is listed once', async () => {
  const why = { state: 'stuck', sentence: '', about: { kind: dockerContainerKind, name: 'api' } };
  const sourcesOf = async () =>
    ['Files', 'Mount'].map((title) => ({ title, command: 'find /app', content: 'main.py' }));
  const report = await createReport(fakeCluster([]), { title: 'api', why, userReader: undefined, sourcesOf });
  expect(report.match(/main\.py/g)).toHaveLength(1);
});

test("a report's notes are masked, since an outage's may quote a log", async () => {
  const notices = ['etcd exited. Last message: `bad flag --auth-token=qz81-kkp4`'];
  const why = { state: 'unknown', sentence: '' };
  const report = await createReport(fakeCluster([]), { title: 'web', why, notices, userReader: undefined });
  expect(report).toContain('--auth-token=[redacted 1]');
});
