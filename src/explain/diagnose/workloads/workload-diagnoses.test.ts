import { expect, test } from 'vitest';
import type { Executable } from '../../../kubernetes/cri/inspection.ts';
import { diagnose, event, type Fixture, object, type PodOptions, pod, running } from '../../testing/fake-cluster.ts';

const crashed = (log: string, options: PodOptions = {}) =>
  pod('app', { state: { terminated: { exitCode: 1 } }, log, ...options });
const executed = (error: string, executable: Executable) => [
  crashed(`exec container process \`/run\`: ${error}`, {
    containers: [{ name: 'main', argv: ['/run'], imageArgv: [], uid: 0, executable }],
  }),
];
const mounted = (mount: object) => ({
  container: { volumeMounts: [{ name: 'config', ...mount }] },
  spec: { volumes: [{ name: 'config', configMap: { name: 'config' } }] },
});
const config = object('ConfigMap', 'config', { data: { 'app.ini': '' } });
const denial = (account: string) =>
  `User "system:serviceaccount:shop:${account}" cannot list resource "jobs" in API group "batch" at the cluster scope`;
const denied = (rule: object, subject: object = {}, kind = 'ClusterRoleBinding') => [
  crashed(denial('agent')),
  object('ClusterRole', 'reader', { rules: [{ apiGroups: ['batch'], resources: ['jobs'], verbs: ['list'], ...rule }] }),
  object(kind, 'reader', {
    roleRef: { kind: 'ClusterRole', name: 'reader' },
    subjects: [{ kind: 'ServiceAccount', name: 'agent', namespace: 'shop', ...subject }],
  }),
];
const hpa = (kind: string, condition: object) =>
  object('HorizontalPodAutoscaler', 'scaler', {
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind, name: 'db' } },
    status: { conditions: [condition] },
  });
const storage = (volume: object) => [
  object('PersistentVolumeClaim', 'data', {
    spec: { storageClassName: 'manual', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  }),
  object('PersistentVolume', 'disk', {
    spec: { storageClassName: 'manual', accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, ...volume },
  }),
];

test.each<[string, Fixture[], RegExp]>([
  [
    'script without a shebang',
    executed('Exec format error', { path: '/run', format: 'text', bom: false }),
    /does not begin with a shebang/,
  ],
  [
    'foreign binary',
    executed('Exec format error', { path: '/run', format: 'elf', architecture: 'arm64' }),
    /built for arm64/,
  ],
  [
    'CRLF script',
    executed('No such file', { path: '/run', format: 'script', interpreter: '/bin/sh', crlf: true }),
    /has Windows \(CRLF\).*build the image/s,
  ],
  [
    'missing interpreter',
    executed('No such file', { path: '/run', format: 'script', interpreter: '/bin/bash', crlf: false }),
    /could not load `\/bin\/bash`/,
  ],
  [
    'write to a ConfigMap volume',
    [crashed('touch: /etc/app/a: Read-only file system\nbye', mounted({ mountPath: '/etc/app' }))],
    /it logged `touch.*`config` at \/etc\/app, which is read-only/,
  ],
  [
    'file mounted without subPath',
    [pod('app', mounted({ mountPath: '/app.ini' })), config],
    /^warning: .*add subPath: app\.ini/,
  ],
  [
    'subPath that is no key',
    [pod('app', mounted({ mountPath: '/app.ini', subPath: 'ini' })), config],
    /^warning: .*which has `app\.ini`/,
  ],
  ['correct subPath', [pod('app', mounted({ mountPath: '/app.ini', subPath: 'app.ini' })), config], /^ok:/],
  [
    'Secret with a newline',
    [
      pod('app', { container: { envFrom: [{ secretRef: { name: 'db' } }] } }),
      object('Secret', 'db', { data: { password: btoa('swordfish\n') } }),
    ],
    /^warning: (?!.*swordfish).*ends with a newline/,
  ],
  [
    'variable defined too late',
    [pod('app', { container: { env: [{ name: 'URL', value: '$(HOST)' }, { name: 'HOST' }] } })],
    /HOST is defined after it/,
  ],
  [
    'unsplit probe',
    [
      pod('app', { state: running, container: { readinessProbe: { exec: { command: ['cat /ok'] } } } }),
      event('app', 'Unhealthy', 'Readiness probe errored: exec: "cat /ok": stat cat /ok: no such file'),
    ],
    /probe fails. `cat \/ok` is treated as the name of one program/,
  ],
  [
    'unsplit hook',
    [pod('app', { container: { lifecycle: { preStop: { exec: { command: ['sleep 5'] } } } } })],
    /^warning: .*Container `main`: `sleep 5`/,
  ],
  [
    'variable in the wrong case',
    [crashed('sh: DB_HOST: parameter not set', { container: { env: [{ name: 'db_host' }] } })],
    /do not define DB_HOST. They define `db_host`/,
  ],
  [
    'variable under another name',
    [
      pod('app', {
        log: 'error reading environment variable APP_POD_NAME',
        container: { env: [{ name: 'POD_NAME' }] },
      }),
    ],
    /^warning: .*do not define APP_POD_NAME/,
  ],
  ['unrecognized error of a ready pod', [pod('app', { log: 'ERROR queue is full' })], /^warning: .*queue is full/],
  [
    'volume that is not mounted',
    [pod('app', { spec: { volumes: [{ name: 'data' }] } })],
    /^warning: .*No container mounts the volume `data`/,
  ],
  [
    'volume mounted at the root',
    [pod('app', mounted({ mountPath: '/' }))],
    /^warning: .*mountPath of the volume `config` is \//,
  ],
  [
    'subcommand in command',
    [
      pod('app', {
        container: { command: ['serve'] },
        state: { waiting: { reason: 'RunContainerError', message: 'executable file `serve` not found' } },
        containers: [{ name: 'main', argv: ['serve'], imageArgv: ['/app'], entrypoint: ['/app'], uid: 0 }],
      }),
    ],
    /entrypoint, `\/app`.*put it in `args`/,
  ],
  [
    'local image',
    [pod('app', { state: { waiting: { reason: 'ErrImagePull', message: 'app:latest: not found' } } })],
    /built on your computer/,
  ],
  [
    'HPA target of a misspelled kind',
    [hpa('Statefulset', { type: 'AbleToScale', status: 'False', message: 'no matches for kind' })],
    /Did you mean `StatefulSet` in `apps\/v1`/,
  ],
  [
    'HPA that counts foreign pods',
    [
      hpa('StatefulSet', { type: 'ScalingActive', status: 'True' }),
      object('StatefulSet', 'db', { spec: { selector: {} } }),
      pod('db-0', { metadata: { ownerReferences: [{ uid: 'db', controller: true }] } }),
      pod('backup'),
    ],
    /^warning: .*also matches backup/,
  ],
  [
    'denied tuning at startup',
    [pod('app', { log: 'setrlimit: Operation not permitted\nloading\nloaded\nready' })],
    /^ok:/,
  ],
  ['wrong API group', denied({ apiGroups: [''] }), /not under "batch"/],
  ['singular resource', denied({ resources: ['job'] }), /`job`, not `jobs`/],
  ['missing verb', denied({ verbs: ['get'] }), /but not list.* --verb=list --resource=jobs\.batch/],
  ['subject in another namespace', denied({}, { namespace: 'dev' }), /`dev\/agent`, which is not .* `shop\/agent`/],
  ['another ServiceAccount', denied({}, { name: 'other' }), /`other`, which the request did not use/],
  [
    "another program's ServiceAccount",
    [...denied({}, { name: 'other' }), pod('other', { spec: { serviceAccountName: 'other' } })],
    /No RoleBinding or ClusterRoleBinding names/,
  ],
  [
    'missing serviceAccountName',
    [crashed(denial('default')), ...denied({}).slice(1)],
    /Set serviceAccountName to agent/,
  ],
  [
    'grant to a group of ServiceAccounts',
    denied({}, { kind: 'Group', name: 'system:serviceaccounts:shop' }),
    /allows it now/,
  ],
  ['RoleBinding for a cluster-wide request', denied({}, {}, 'RoleBinding'), /only inside the namespace shop/],
  [
    'binding of a mistaken role',
    denied({ apiGroups: ['v1'] }).reverse(),
    /^warning: .*`jobs` in "batch".*no ServiceAccount `agent`/,
  ],
  ['G instead of Gi', storage({ capacity: { storage: '1G' } }), /^stuck: .*has 1G, less than the requested 1Gi/],
  ['other access mode', storage({ accessModes: ['ReadWriteMany'] }), /offers ReadWriteMany, not ReadWriteOnce/],
  ['volume of another PVC', storage({ claimRef: { namespace: 'dev', name: 'db' } }), /belongs to the PVC dev\/db/],
])('%s', async (_, fixtures, expected) => {
  expect(await diagnose(fixtures)).toMatch(expected);
});
