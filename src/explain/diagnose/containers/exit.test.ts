// What reaches the headline of a crash, and what does not.

import { expect, test } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { diagnosisOf, object, type PodOptions, pod, service } from '../../testing/fake-cluster.ts';

const crash = (log: string, options: PodOptions = {}, exitCode = 1) =>
  pod('app', { log, state: { terminated: { exitCode } }, spec: { restartPolicy: 'Never' }, ...options });

const lateReference = [
  { name: 'DB_URL', value: 'postgres://board:$(DB_PASS)@pg:5432/board' },
  { name: 'DB_PASS', valueFrom: { secretKeyRef: { name: 'db', key: 'pass' } } },
];
const secret = object('Secret', 'db', { data: { pass: btoa('Tr4in1ngOnly9') } });
const database = [
  pod('pg', { container: { env: [{ name: 'POSTGRES_PASSWORD', value: 'Tr4in1ngOnly9' }] } }),
  ...service('pg', { ports: [{ port: 5432 }] }),
];
const rejected =
  'psql: error: connection to server at "pg" (10.96.0.7), port 5432 failed: FATAL:  password authentication failed for user "board"';

test.each([rejected, '', 'error: cannot connect'])(
  'a variable that is not expanded is the cause after the log %j',
  async (log) => {
    const why = await diagnosisOf([crash(log, { container: { env: lateReference } }), secret, ...database]);
    expect(why?.sentence).toMatch(/`\$\(DB_PASS\)` in the variable DB_URL is not expanded, because DB_PASS is defined/);
    expect(why?.findings.map(({ text }) => text)).toEqual([why?.cause?.text]);
    expect(why?.fix?.text).toContain('Move DB_PASS above DB_URL.');
    expect(JSON.stringify(why)).not.toContain('Tr4in');
  },
);

test("the database's first password is only a possible cause", async () => {
  const env = lateReference.toReversed();
  const why = await diagnosisOf([crash(rejected, { container: { env } }), secret, ...database]);
  expect(why?.sentence).toMatch(/The cause is not known\.$/);
  expect(why?.findings).toMatchObject([{ basis: 'inferred', text: expect.stringContaining('first created') }]);
});

test.each<[string, PodOptions]>([
  ['a variable that is not expanded', { container: { env: lateReference } }],
  ['a literal variable in its arguments', { container: { command: ['app', '--home=$APP_HOME'] } }],
])('%s is incidental if the log points elsewhere', async (_, options) => {
  const why = await diagnosisOf([crash('FATAL: the licence has expired', options), secret]);
  expect(why?.sentence).toMatch(/expired`\. The cause is not known\.$/);
  expect(why?.findings).toMatchObject([{ basis: 'observed', relevance: 'incidental' }]);
});

test('a mistake in the command line is the cause if the error quotes it', async () => {
  const container = { command: ['gunicorn', '--bind=:$PORT'] };
  const why = await diagnosisOf([crash("Error: '$PORT' is not a valid port number.", { container })]);
  expect(why?.cause?.text).toContain('`$PORT` is passed literally');
});

test.each<[string, string, RegExp]>([
  ['an unrelated exception', 'ZeroDivisionError: division by zero', /zero`\. The cause is not known/],
  ['an exception that it caused', 'During handling of the above exception:\nRuntimeError: no', /no Service `dbb`/],
  ['a last message', 'giving up', /no Service `dbb`/],
])('a failed lookup, followed by %s', async (_, end, expected) => {
  const why = await diagnosisOf([crash(`wget: bad address 'dbb'\n${end}`)]);
  expect(why?.sentence).toMatch(expected);
});

test.each([
  ['FATAL: the licence has expired', 'inferred'],
  ['FATAL: startup failed', 'observed'],
])('an error that is followed by %j gives an %s finding', async (end, basis) => {
  const why = await diagnosisOf([crash(`sh: 1: source: not found\n${end}`)]);
  expect(why?.findings).toMatchObject([{ basis, text: expect.stringContaining('bash syntax') }]);
});

test('an error long before the exit is not its cause', async () => {
  const log = '1970-01-01T00:00:01Z sh: 1: source: not found\n1970-01-01T00:01:00Z done';
  expect((await diagnosisOf([crash(log)]))?.sentence).toMatch(/`done`\. The cause is not known/);
});

test('without a known cause, it quotes the telling line, lists what it ruled out and gives no advice', async () => {
  const log = 'npm error Missing script: "start"\nnpm error\nnpm error A complete log of this run can be found in: /a';
  const why = await diagnosisOf([crash(log, { container: { livenessProbe: {} } })]);
  expect(why?.sentence).toBe(
    'It exited with code 1; it logged `npm error Missing script: "start"`. The cause is not known.',
  );
  expect(why?.ruledOut?.join(' ')).toMatch(/memory.*liveness probe/);
  expect(why?.fix).toBeUndefined();
});

const mysqlVariables = '- MYSQL_ROOT_PASSWORD\n- MYSQL_RANDOM_ROOT_PASSWORD';
const withCommand = (...command: string[]): PodOptions => ({ container: { command } });
const withImage = (path: string): PodOptions => ({
  containers: [{ name: 'main', argv: ['app'], imageArgv: ['app'], uid: 1000, workingDirectory: '/app' }],
  files: [{ name: 'main', paths: ['/app', path], complete: true, lines: [] }],
});

test.each<[string, PodOptions?]>([
  ["No module named 'ujson'\nworkers is 0"],
  ["ModuleNotFoundError: No module named 'ujson'\nFATAL: the licence has expired"],
  ['sh: git: not found\nworkers is 0'],
  ["wget: bad address 'metrics'\nFATAL: the licence has expired"],
  ['workers must be positive', { container: { env: lateReference } }],
  ["TypeError: f() missing 1 required positional argument: 'b'", withCommand('app', '--home=$HOME')],
  ["error: unknown option '--prot'", withCommand('app', '--prot', '--title my shop')],
  ['Error: parameter MAX_SIZE is missing in config.yaml'],
  ['run.sh: line 3: 1: unbound variable'],
  ['ERROR: permission denied for table users, in /app/db.js', withImage('/app/db.js')],
  [`[ERROR] [Entrypoint]: MYSQL_USER="root" cannot be used for the root user\n${mysqlVariables}`],
])('no cause is claimed for %j', async (log, options) => {
  expect((await diagnosisOf([crash(log, options), secret]))?.sentence).toMatch(/The cause is not known\.$/);
});

test.each<[string, string, PodOptions?]>([
  ['/app/start: line 3: jq: command not found', 'no `jq` on its PATH'],
  ['missing DB_URL: open .env: no such file', 'do not define DB_URL'],
  ['Error: spawn ffmpeg ENOENT', 'no `ffmpeg` on its PATH'],
  [
    "raise child_exception_type(errno_num)\nFileNotFoundError: [Errno 2] No such file or directory: 'ffmpeg'",
    'no `ffmpeg` on its PATH',
    withImage('/app/app.py'),
  ],
  ['/app/a.js:3\nlet let\n^^^\nSyntaxError: Unexpected token\nat wrapSafe (node:internal:1:1)', 'line 3 of /app/a.js'],
  ["No module named 'flask'", 'not in its image', withImage('/app/flaskr.py')],
  ["No module named 'yaml'", 'not in its image', withImage('/lib/site-packages/markdown/yaml.py')],
  ["Cannot find module 'ms'", 'not in its image', withImage('/app/node_modules/express/node_modules/ms')],
  ["No such file or directory: 'day1.csv'", 'The image has no /app/day1.csv', withImage('/app/day2.csv')],
  ['DB_URL is not set', 'do not define DB_URL', { container: { env: [{ name: 'API_URL', value: 'a' }] } }],
  ["Error: Cannot find module '/server.js'", 'Its command names `server.js`', withCommand('node', 'server.js')],
  ['sh: syntax error: unexpected "fi"', 'cannot parse its script'],
  ["Failed to find attribute 'app' in 'main'.", 'does not find the application'],
  [
    "ModuleNotFoundError: No module named 'wsgi'",
    'the module `wsgi`, which is not in its image',
    { ...withImage('/app/shop.py'), ...withCommand('gunicorn', 'wsgi:app') },
  ],
  ['/docker-entrypoint.sh: exec: line 23: illegal option -p', 'the first one is a flag'],
  ['Usage: sleep [N]...', 'runs only the first argument', withCommand('sh', '-c', 'sleep', '60')],
  ['nginx: [emerg] unexpected "}" in /etc/nginx/nginx.conf:4', 'rejects its configuration'],
  ['nginx: [emerg] "server" directive is not allowed here in /etc/nginx/nginx.conf:1', 'rejects its configuration'],
  ['DETAIL:  The data directory was initialized by PostgreSQL version 15', 'another major version'],
  [
    `[ERROR] [Entrypoint]: Database is uninitialized and password option is not specified\n${mysqlVariables}`,
    'do not define MYSQL_ROOT_PASSWORD',
  ],
])('the cause of %j', async (log, expected, options) => {
  expect((await diagnosisOf([crash(log, options)]))?.cause?.text).toContain(expected);
});

test('a program that logs an error and exits with 0 is not told to stay in the foreground', async () => {
  const why = await diagnosisOf([crash('ERROR: the licence has expired', { spec: { restartPolicy: 'Always' } }, 0)]);
  expect(why?.sentence).toContain('expired');
  expect(why?.findings).toEqual([]);
});

test('denied tuning at startup is not quoted as the error', async () => {
  const log = '# OS error: Operation not permitted.\nready\nloading\nUnresolved configuration: aborting';
  expect((await diagnosisOf([crash(log)]))?.sentence).toContain('`Unresolved configuration: aborting`');
});

test("a syntax error is in the program's own code", async () => {
  const why = await diagnosisOf([crash('File "/app/app.py", line 3\nprint "a"\n^\nSyntaxError: invalid syntax')]);
  expect(why?.cause?.text).toContain('line 3 of /app/app.py');
});

test('a name in an error that may not be a variable gives only a possible cause', async () => {
  const why = await diagnosisOf([crash('error: column USER_ID is undefined')]);
  expect(why?.findings).toMatchObject([{ basis: 'inferred' }]);
});

test.each([
  ['Could not connect to the database', /PGUSER, .* ends with a newline/],
  ['could not connect to the database: Connection refused', /The cause is not known/],
  ['Could not connect to the database: EHOSTUNREACH', /The cause is not known/],
  ['Could not connect to Redis', /The cause is not known/],
  ['Could not connect to the mail server', /The cause is not known/],
])('a malformed credential, and the error %j', async (log, headline) => {
  const env = [{ name: 'PGUSER', valueFrom: { secretKeyRef: { name: 'db', key: 'user' } } }];
  const login = object('Secret', 'db', { data: { user: btoa('board\n') } });
  expect((await diagnosisOf([crash(log, { container: { env } }), login]))?.sentence).toMatch(headline);
});

test('a message that says "not found" of a host is not about the file that it names', async () => {
  const log = 'nginx: [emerg] host not found in upstream "api" in /etc/nginx/conf.d/default.conf:5';
  const container = { volumeMounts: [{ name: 'conf', mountPath: '/etc/nginx/conf.d' }] };
  const spec = { volumes: [{ name: 'conf', emptyDir: {} }] };
  const why = await diagnosisOf([crash(log, { ...withImage('/etc/nginx/conf.d/default.conf'), container, spec })]);
  expect(why?.cause?.text).toContain('no Service `api`');
  expect(why?.findings).toHaveLength(1);
});

test.each([
  [1000, /runs as UID 1000. Only root can change the owner/],
  [0, /^(?!.*Only root)/],
])('chown fails for UID %i', async (uid, headline) => {
  const containers = [{ name: 'main', argv: [], imageArgv: [], uid }];
  const why = await diagnosisOf([crash('chown: /data: Operation not permitted', { containers })]);
  expect(why?.sentence).toMatch(headline);
});

test("a mount hides the image's index file", async () => {
  const container = { volumeMounts: [{ name: 'site', mountPath: '/srv' }] };
  const options = { ...withImage('/srv/index.html'), container, spec: { volumes: [{ name: 'site', emptyDir: {} }] } };
  const why = await diagnosisOf([crash('directory index of "/srv/" is forbidden', options)]);
  expect(why?.sentence).toMatch(/no index file.*`site`.* hides/);
});

test('a Service that was created after the crash is named, without advice to create it', async () => {
  const terminated = { exitCode: 1, startedAt: new Date(10_000).toISOString() };
  const created = object('Service', 'db', { spec: {} }, { creationTimestamp: new Date(60_000).toISOString() });
  const app = pod('app', { log: "wget: bad address 'db'", state: { terminated } }) as Pod;
  app.status!.containerStatuses![0]!.restartCount = 3;
  const why = await diagnosisOf([app, created]);
  expect(why?.fix?.text).not.toMatch(/create|selector/i);
  expect(why).toMatchObject({ state: 'waiting', sentence: expect.stringContaining('`db` did not exist then') });
});

test('a missing program is not a failed lookup of a Service that was created since', async () => {
  const terminated = { exitCode: 127, startedAt: new Date(10_000).toISOString() };
  const created = object('Service', 'api', { spec: {} }, { creationTimestamp: new Date(60_000).toISOString() });
  const app = pod('app', { log: 'starting api\nsh: jq: not found', state: { terminated } }) as Pod;
  app.status!.containerStatuses![0]!.restartCount = 3;
  expect(await diagnosisOf([app, created])).toMatchObject({ state: 'stuck', sentence: expect.stringContaining('jq') });
});

test('a required setting whose variable is defined is not called undefined', async () => {
  const log = 'pydantic_core.ValidationError: 1 validation error for Settings\nport\n  Field required [type=x]';
  const why = await diagnosisOf([crash(log, { container: { env: [{ name: 'PORT', value: '80' }] } })]);
  expect(why?.state).toBe('stuck');
  expect(why?.sentence).not.toContain('do not define');
});

test('two wrong subPaths of one volume are two causes', async () => {
  const volumeMounts = ['a', 'b'].map((subPath) => ({ name: 'conf', mountPath: `/etc/${subPath}`, subPath }));
  const app = pod('app', {
    container: { volumeMounts },
    spec: { volumes: [{ name: 'conf', configMap: { name: 'conf' } }] },
  });
  const why = await diagnosisOf([app, object('ConfigMap', 'conf', { data: { c: '' } })]);
  expect(JSON.stringify(why)).toMatch(/The subPath `a`.*The subPath `b`/);
});
