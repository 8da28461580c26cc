import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSchedulerFile } from './bridge/headless/config-files.ts';
import { parseTokenFile } from './bridge/headless/options.ts';
import { parseFlags } from './dispatch.ts';
import { readServeOptions } from './serve-flags.ts';

const read = (args: string[]) => readServeOptions(parseFlags(['serve', ...args]));

test('a token file is CSV with three columns or four', () => {
  const text = '# tokens\n\ntok1,alice,1,"g1, g2"\r\ntok2,bob,2\n,nobody,3\ntok3,"o""neil",,\n';
  expect(parseTokenFile(text)).toEqual([
    { token: 'tok1', user: 'alice', uid: '1', groups: ['g1', 'g2'] },
    { token: 'tok2', user: 'bob', uid: '2', groups: [] },
    { token: 'tok3', user: 'o"neil', uid: '', groups: [] },
  ]);
  expect(() => parseTokenFile('a,b,c\ntok,bob')).toThrow(
    'token file line 2 must have at least 3 columns (token, user name, user uid), found 2',
  );
});

test.each([
  [['--nope'], 'unknown flag: --nope'],
  [['--secure-port=70000'], '--secure-port must be a whole number from 0 to 65535, not "70000"'],
  [['--hollow-nodes=-1'], '--hollow-nodes must be a whole number from 0 to 32767, not "-1"'],
  [['--hollow-unknown-programs=x'], '--hollow-unknown-programs must be one of wait, complete, not "x"'],
  [['--recover'], '--recover requires --data-dir'],
  [['--etcd-members=2'], '--etcd-members must be one of 1, 3, 5, not "2"'],
  [
    ['--etcd-servers=http://a:2379,localhost:2379'],
    '--etcd-servers must be URLs like http://127.0.0.1:2379, not "localhost:2379"',
  ],
  [['--authorization-mode=ABAC'], '--authorization-mode must be one of RBAC, AlwaysAllow'],
  [['--etcd-compaction-interval=soon'], 'time: invalid duration "soon"'],
  [
    ['--docker=tcp://127.0.0.1:2375'],
    '--docker must be a unix socket like unix:///var/run/docker.sock, not "tcp://127.0.0.1:2375"',
  ],
  [['--docker=unix:///a.sock', '--docker=unix:///a.sock'], '--docker names /a.sock twice'],
  [['--docker=unix:///a.sock', '--no-controllers'], '--docker cannot be used with --no-controllers'],
  [['--nodes=0'], '--nodes must be a whole number from 1 to 8, not "0"'],
  [['--nodes=2', '--no-controllers'], '--nodes cannot be used with --no-controllers'],
  [['--nodes=2', '--hollow-nodes=1'], '--nodes cannot be used with --hollow-nodes'],
  [['--nodes=2', '--docker=/a.sock,/b.sock'], '--nodes runs every node on one engine, but --docker names 2'],
  [['--docker=/a.sock', '--publish=8080:80'], '--publish requires --nodes'],
  [['--allow-host-access'], '--allow-host-access requires --docker or --nodes'],
  [['--dry-run'], '--dry-run requires --docker or --nodes'],
  [['extra'], 'unexpected argument "extra": a command must follow --'],
  [['npm', '--', 'test'], 'unexpected argument "npm": a command must follow --'],
  [['--'], 'missing command after --'],
  [['--', ''], 'missing command after --'],
])('%j is refused', (args, message) => {
  expect(() => read(args)).toThrow(message);
});

test('with a command, the defaults are a free port and two hollow nodes', () => {
  const readWithCommand = (...args: string[]) => readServeOptions(parseFlags(['serve', ...args, '--', 'make']), true);
  expect(readWithCommand()).toMatchObject({ port: 0, hollowNodes: 2 });
  expect(readWithCommand('--secure-port=6443', '--hollow-nodes=0')).toMatchObject({ port: 6443, hollowNodes: 0 });
  expect(readWithCommand('--nodes=1').hollowNodes).toBe(0);
});

test('etcd URLs may have a trailing slash', () => {
  const { etcdServers } = read(['--etcd-servers=http://a:2379/,https://b']);
  expect(etcdServers).toEqual(['http://a:2379', 'https://b']);
});

test('scheduler configuration errors name the file and field', () => {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-scheduler-'));
  const file = join(directory, 'config.yaml');
  writeFileSync(
    file,
    'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\npercentageOfNodesToScore: -1\n',
  );
  expect(() => readSchedulerFile(file)).toThrow(
    `--scheduler-config ${file}: percentageOfNodesToScore: Invalid value: -1: not in valid range [0-100]`,
  );
  writeFileSync(
    file,
    'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nextenders: [{urlPrefix: "http://localhost:8888/gpu"}]\n',
  );
  expect(() => readSchedulerFile(file)).toThrow('the extender http://localhost:8888/gpu must be a Service');
  rmSync(directory, { recursive: true });
  expect(() => readSchedulerFile(file)).toThrow(`--scheduler-config ${file}: ENOENT`);
});

test('--addons takes names and aliases, and needs a node for their pods', () => {
  expect(read(['--addons=coredns,ingress', '--hollow-nodes=1']).addons).toEqual(['coredns', 'ingress-nginx']);
  expect(() => read(['--addons=linkerd'])).toThrow('unknown add-on "linkerd"');
  expect(read(['--addons=coredns']).hollowNodes).toBe(1);
  const withDocker = ['--addons=coredns', '--docker=unix:///run/docker.sock'];
  expect(read(withDocker).hollowNodes).toBe(1);
  expect(read([...withDocker, '--hollow-nodes=0']).hollowNodes).toBe(0);
  expect(() => read(['--addons=coredns', '--hollow-nodes=0'])).toThrow('requires --hollow-nodes');
  expect(() => read(['--addons=coredns', '--no-controllers'])).toThrow('--no-controllers');
});

test('only --nodes publishes ports, and its add-ons need no hollow node', () => {
  expect(read(['--nodes=3', '--publish=8080:80', '--addons=ingress'])).toMatchObject({
    hollowNodes: 0,
    docker: { nodes: 3, sockets: [], settings: { hostAccess: 'denied', publish: { 80: 8080 } } },
  });
  const { nodes, settings } = read(['--docker=/a.sock']).docker ?? {};
  expect([nodes, settings?.hostAccess, settings?.publish]).toEqual([undefined, 'denied', undefined]);
});
