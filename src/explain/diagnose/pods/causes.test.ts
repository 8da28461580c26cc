// Errors are followed to the variable, file, object or process behind them.

import { describe, expect, test } from 'vitest';
import { notableLines } from '../../../kubernetes/cri/inspection.ts';
import { diagnose, type Fixture, object, type PodOptions, pod, service } from '../../testing/fake-cluster.ts';

type Options = PodOptions & { argv?: string[]; image?: Record<string, string>; ignoresStop?: string[] };

function app({ argv = ['python', 'app.py'], image, ignoresStop, ...options }: Options): Fixture {
  const entries = Object.entries(image ?? {});
  const lines = entries.flatMap(([path, text]) => notableLines(path, text));
  return pod('app', {
    containers: [{ name: 'main', argv, imageArgv: argv, uid: 0, workingDirectory: '/app', ignoresStop }],
    files: image && [{ name: 'main', paths: ['/app', ...Object.keys(image)], complete: true, lines }],
    ...options,
  });
}

const crash = (log: string, options: Options = {}, exitCode = 1) =>
  app({ log, state: { terminated: { exitCode } }, ...options });
const python = (source: string, exception: string) =>
  `Traceback (most recent call last):\n  File "/app/app.py", line 1, in <module>\n    ${source}\n${exception}`;
const env = (name: string, value: string) => ({ container: { env: [{ name, value }] } });
const secret = (data: Record<string, string>) =>
  object('Secret', 'db', { data: Object.fromEntries(Object.entries(data).map(([key, text]) => [key, btoa(text)])) });
const fromSecret = { container: { envFrom: [{ secretRef: { name: 'db' } }] } };

describe('variables', () => {
  const refused = 'redis.exceptions.ConnectionError: Error 111 connecting to localhost:6379. Connection refused.';
  const fallback = { '/app/app.py': 'host = os.getenv("REDIS_HOST", "localhost")' };

  test.each<[string, Fixture[], RegExp]>([
    [
      'a quoted value',
      [crash(python('int(size)', "ValueError: invalid literal for int(): '10MB'"), env('SIZE', '10MB'))],
      /That value is in the variable SIZE, from the container's env/,
    ],
    [
      'a reference that was not expanded',
      [crash(python('int(size)', "ValueError: invalid literal for int(): '$(MAX)'"), env('SIZE', '$(MAX)'))],
      /`\$\(MAX\)` in the variable SIZE is not expanded, because MAX is not defined earlier/,
    ],
    [
      'a default address',
      [crash(refused, { image: fallback, ...env('REDIS_HOSTNAME', 'redis') })],
      /default for REDIS_HOST in line 1 of \/app\/app.py. .* do not define REDIS_HOST/,
    ],
    [
      'an address in a variable',
      [crash(refused, { image: fallback, ...env('REDIS_HOST', 'localhost') })],
      /The address is in the variable REDIS_HOST/,
    ],
    [
      'an address that the client ignores',
      [crash(refused, env('REDIS_HOST', 'cache')), pod('cache'), ...service('cache', { ports: [{ port: 6379 }] })],
      /REDIS_HOST names a server with that port, but this connection did not use it/,
    ],
    [
      'the address of a server with another port',
      [crash(refused, env('API_HOST', 'api')), pod('api'), ...service('api')],
      /^(?!.*API_HOST).*localhost/,
    ],
    [
      'a key that is not referred to',
      [crash("KeyError: 'TOKEN'"), secret({ TOKEN: 'x' })],
      /The Secret `db` has that key, but the container does not refer to it/,
    ],
    [
      'a required setting',
      [
        crash(
          'pydantic_core.ValidationError: 1 validation error for Settings\ndatabase_url\n  Field required [type=x]',
        ),
      ],
      /do not define DATABASE_URL/,
    ],
    [
      'a read in the line that failed',
      [
        crash(python('int(os.getenv("SIZE"))', "TypeError: int() argument must be a string, not 'NoneType'"), {
          image: { '/app/app.py': 'int(os.getenv("SIZE"))' },
        }),
      ],
      /The program reads SIZE in .* Its env and envFrom do not define SIZE/,
    ],
    [
      'a Service link',
      [crash("ValueError: invalid literal for int(): 'tcp://10.96.0.7:80'"), ...service('redis')],
      /reads REDIS_PORT, which Kubernetes sets/,
    ],
    [
      'nothing, for a bug in the program',
      [crash(python('1 / 0', 'ZeroDivisionError: division by zero'), { image: fallback, ...env('MODE', 'zero') })],
      /zero`. The exception comes from line 1 of \/app\/app.py/,
    ],
    [
      'a misspelt variable of a healthy pod',
      [app({ image: fallback, ...env('REDISHOST', 'redis') })],
      /^warning: .*reads REDIS_HOST .* They define `REDISHOST`/,
    ],
    [
      'nothing, for a variable in an env file',
      [app({ image: { ...fallback, '/app/.env': 'REDIS_HOST=a' }, ...env('REDISHOST', 'a') })],
      /^ok/,
    ],
    ['nothing, for a default that is meant', [app({ image: fallback, ...env('REDIS_PORT', '1') })], /^ok: [^.]*\.$/],
  ])('finds %s', async (_, fixtures, expected) => {
    expect(await diagnose(fixtures)).toMatch(expected);
  });

  test.each([
    ['hunter22\n', /ends with a newline/],
    [btoa('hunter22'), /base64-encoded twice/],
    ['"hunter22"', /includes its quotes/],
    ['hunter23', /`\. The password in .* differs from POSTGRES_PASSWORD of the pod db\. It is being restarted/],
    ['hunter22', /Possible cause: .*apply only when the data directory is first created/],
  ])('explains the rejected password %j without printing it', async (password, expected) => {
    const connections = [{ protocol: 'TCP', address: '10.96.0.7', port: 80, ageMs: 0 }];
    const text = await diagnose([
      crash('FATAL: password authentication failed for user "postgres"', { ...fromSecret, connections }),
      secret({ DB_PASSWORD: password }),
      pod('db', env('POSTGRES_PASSWORD', 'hunter22')),
      ...service('db'),
    ]);
    expect(text).toMatch(expected);
    expect(text).not.toMatch(/hunter|aHVud/);
  });

  test('does not print a Secret that was expanded into the command line', async () => {
    const container = { ...fromSecret.container, command: ['app', '--password $(PASSWORD)'] };
    const failed = crash('', { container, argv: ['app', '--password hunter22'] });
    const text = await diagnose([failed, secret({ PASSWORD: 'hunter22' })]);
    expect(text).toContain('`--password $(PASSWORD)` is passed as one argument');
    expect(text).not.toContain('hunter');
  });

  test.each([crash, (log: string, options: Options) => app({ log, ...options })])(
    'masks the credentials in a log line that it quotes (%#)',
    async (logged) => {
      const url = 'postgres://shop:hunter22@db/shop';
      const text = await diagnose([
        logged(`ValueError: '${url}' or t0ken-1`, fromSecret),
        secret({ URL: url, TOKEN: 't0ken-1' }),
      ]);
      expect(text).toContain("'postgres://shop:[redacted]@db/shop' or [redacted]");
    },
  );

  test.each([
    ['contains another', 'hunter22-Adm1n'],
    ['is longer than a quoted line', `eyJ0${'Adm1n'.repeat(100)}`],
  ])('masks a credential that %s', async (_, token) => {
    const text = await diagnose([crash(`ValueError: ${token}`, fromSecret), secret({ KEY: 'hunter22', TOKEN: token })]);
    expect(text).toContain('ValueError: [redacted]');
    expect(text).not.toContain('Adm1n');
  });

  test('keeps the exception behind a 500 until that request succeeds', async () => {
    const request = (path: string, status: number) => `10.0.0.1 - - "GET ${path} HTTP/1.1" ${status} -`;
    const log = [python('1 / 0', 'ZeroDivisionError: x'), request('/a', 500), request('/health', 200)].join('\n');
    expect(await diagnose([app({ log })])).toMatch(/^warning: .*comes from line 1/);
    expect(await diagnose([app({ log: `${log}\n${request('/a', 200)}` })])).toMatch(/^ok/);
  });
});

describe('files', () => {
  const nodemon = { argv: ['docker-entrypoint.sh', 'nodemon', 'a.js'] };
  const mounted = {
    container: { volumeMounts: [{ name: 'data', mountPath: '/app' }] },
    spec: { volumes: [{ name: 'data', emptyDir: {} }] },
  };

  test.each<[string, string, RegExp, Options?]>([
    ["Error: Cannot find module 'express'", '/app/node_modules/express', /volume `data` at \/app hides it/, mounted],
    ["Error: Cannot find module 'express'", '/usr/local/lib/node_modules/express', /without -g/],
    ["Error: Cannot find module './user'\nRequire stack:\n- /app/a.js", '/app/User.js', /but `\/app\/User.js`/],
    ['ERROR: Could not import module "main".', '/app/src/main.py', /has \/app\/src\/main.py, but its working dir/],
    ["ModuleNotFoundError: No module named 'flask'", '/opt/v/lib/site-packages/flask', /this Python does not look/],
    [
      "ModuleNotFoundError: No module named 'redis'",
      '/app/app.py',
      /imports the module `redis`, which is not in its image/,
    ],
    ["Error: ENOENT: no such file or directory, open 'a.json'", '/app/b.js', /no \/app\/a.json. \/app contains `b.js`/],
    ['sh: 1: nodemon: not found', '/app/node_modules/.bin/nodemon', /\.bin is not on its PATH/],
    ["Error: Cannot find module '/app/nodemon'", '/app/node_modules/.bin/nodemon', /\.bin is not on its PATH/, nodemon],
    ["Error: Cannot find module '/app/nodemon'", '/app/a.js', /has no `nodemon` on its PATH/, nodemon],
  ])('%s, with %s', async (log, path, expected, options) => {
    expect(await diagnose([crash(log, { image: { [path]: '' }, ...options })])).toMatch(expected);
  });
});

describe('processes', () => {
  test.each([
    [['python3'], /is only `python3`.*Add a CMD that starts your program/],
    [['gunicorn', '--daemon', 'app:app'], /`--daemon` puts the server into the background/],
  ])('%j exits with 0', async (argv, expected) => {
    const image = { '/app/app.py': 'app = Flask(__name__)' };
    expect(await diagnose([crash('', { argv, image }, 0)])).toMatch(expected);
  });

  test('a shell that does not forward SIGTERM delays deletion', async () => {
    const metadata = { deletionTimestamp: new Date(130_000).toISOString() };
    expect(await diagnose([app({ metadata, ignoresStop: ['sh', 'node'] })])).toMatch(/not pass SIGTERM on to `node`/);
  });

  test('SIGTERM is mentioned only while a pod terminates', async () => {
    const set = object('ReplicaSet', 'web', { spec: { replicas: 1 }, status: { readyReplicas: 1 } });
    const owned = {
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'web', controller: true }],
    };
    const replica = (metadata = {}) => app({ metadata: { ...owned, ...metadata }, ignoresStop: ['python'] });
    const old = replica({ name: 'old', uid: 'old', deletionTimestamp: new Date(130_000).toISOString() });
    expect(await diagnose([set, replica()])).not.toContain('SIGTERM');
    expect(await diagnose([set, replica(), old])).toMatch(/old is terminating.*no handler for SIGTERM/);
  });

  test('nslookup fails for a name that resolves', async () => {
    const log = "** server can't find db.cluster.local: NXDOMAIN\nName:\tdb.shop.svc.cluster.local";
    expect(await diagnose([crash(log, { container: { command: ['nslookup', 'db'] } })])).toMatch(/The name resolves/);
  });
});

test.each([
  [object('ConfigMap', 'settings-kb76854t2c'), /A Kustomize generator added that suffix/],
  [
    object('ConfigMap', 'blog-settings', {}, { annotations: { 'meta.helm.sh/release-name': 'blog' } }),
    /release's name/,
  ],
  [object('ConfigMap', 'prod-settings'), /Did you mean `prod-settings`/],
  [object('ConfigMap', 'settings', {}, { namespace: 'dev' }), /There is one in dev/],
  [object('Secret', 'settings'), /There is a Secret of that name/],
])('a missing ConfigMap resembles $kind $metadata.name', async (similar, expected) => {
  const waiting = { reason: 'CreateContainerConfigError', message: 'configmap "settings" not found' };
  expect(await diagnose([pod('app', { state: { waiting } }), similar])).toMatch(expected);
});

test('a PersistentVolume ties a pod to a cordoned node', async () => {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }];
  const fixtures = [
    object('Pod', 'app', {
      spec: { containers: [], volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
      status: { conditions: [{ type: 'PodScheduled', status: 'False' }] },
    }),
    object('Node', 'node-2', { spec: { unschedulable: true } }, { labels: { disk: 'a' } }),
    object('PersistentVolume', 'disk', {
      spec: { claimRef: { namespace: 'shop', name: 'data' }, nodeAffinity: { required: { nodeSelectorTerms } } },
      status: { phase: 'Bound' },
    }),
  ];
  expect(await diagnose(fixtures)).toMatch(/ties the pod to node-2; node-2 is cordoned.*uncordon node-2/);
});
