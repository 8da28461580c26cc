// Failures and long-running commands. test/conformance/etcd/etcdctl.test.ts compares the output with the real
// program's.

import { beforeEach, expect, test } from 'vitest';
import { startEtcdTerminal } from '../../../test/support/etcd-terminal.ts';

let terminal: Awaited<ReturnType<typeof startEtcdTerminal>>;
beforeEach(async () => {
  terminal = await startEtcdTerminal(3);
});
const output = async (script: string) => (await terminal.sh(script)).stdout;

test('without a quorum, only serializable reads succeed', async () => {
  await output('etcdctl put a 1; sleep 1');
  terminal.etcd.kill('etcd-1');
  terminal.etcd.kill('etcd-2');
  expect(await output('etcdctl get a --consistency=s')).toBe('a\n1\n');
  expect(await terminal.sh('etcdctl get a')).toMatchObject({ code: 1, stdout: '' });
  expect((await terminal.sh('etcdctl endpoint health')).stderr).toMatch(/connection refused.*unhealthy cluster/s);
  expect(await terminal.sh('etcdctl endpoint status')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^etcd-3:2379, .*\n$/),
  });
});

test('move-leader transfers leadership', async () => {
  const follower = terminal.etcd.names.find((name) => name !== terminal.etcd.leader());
  await output(`etcdctl move-leader $(etcdctl member list | grep ${follower} | cut -d, -f1)`);
  expect(terminal.etcd.leader()).toBe(follower);
});

test('a watch resumes on another member without losing or repeating an event', async () => {
  await output('etcdctl watch a > events & sleep 1; etcdctl put a 1; sleep 1');
  terminal.etcd.kill('etcd-1');
  expect(await output('sleep 4; etcdctl del a; sleep 2; kill %1; wait; cat events')).toBe(
    '1\nPUT\na\n1\nDELETE\na\n\n',
  );
});

test('an interactive watch follows several keys', async () => {
  const script = `(echo watch a; echo watch b --prefix; sleep 3) | etcdctl watch -i & sleep 1
    for key in a bc c; do etcdctl put $key 1 > /dev/null; done; wait`;
  expect(await output(script)).toBe('PUT\na\n1\nPUT\nbc\n1\n');
});

test('a lock outlives its TTL and its member, and is released on interruption', async () => {
  await output('etcdctl lock l & sleep 1; etcdctl lock l etcdctl put turn second & sleep 1');
  terminal.etcd.kill('etcd-1');
  expect(await output('sleep 30; etcdctl get turn')).toBe('');
  expect(await output('kill %1; sleep 1; etcdctl get turn; etcdctl lease list')).toBe('turn\nsecond\nfound 0 leases\n');
});

test('an observer sees each elected leader', async () => {
  const script = `etcdctl elect e one > /dev/null & sleep 1; etcdctl elect e two > /dev/null &
    etcdctl elect -l e & sleep 1; kill %1; sleep 1; kill %2 %3; wait`;
  expect(await output(script)).toMatch(/^e\/\w+\none\ne\/\w+\ntwo\n$/);
});

test('a damaged snapshot is refused, and nothing is written', async () => {
  await output('etcdctl put a välue; etcdctl snapshot save good.db');
  const good = terminal.files.get('good.db')!;
  for (const bad of ['', 'text', good.slice(0, 100), good.slice(0, -3), good.replace('lue', 'lve'), good + good]) {
    terminal.files.set('bad.db', bad);
    const { code, stderr } = await terminal.sh(
      'etcdutl snapshot status bad.db || etcdutl snapshot restore bad.db --skip-hash-check',
    );
    expect([code, stderr.match(/integrity check failed/g)?.length]).toEqual([1, 2]);
  }
  expect(terminal.files.keys()).toEqual(['bad.db', 'good.db']);
  terminal.files.set('good.db', good.replaceAll('\n', '\r\n'));
  await output('etcdutl snapshot restore good.db --data-dir d --bump-revision 100 --mark-compacted');
  expect(await output('etcdutl snapshot status d/member/snap/db')).toContain(', 102, 1, ');
});

test.each([
  ['etcdctl user list', 'is not supported in Drydock'],
  ['etcdutl snapshot save x', 'unknown command "save"'],
  ['ETCDCTL_API=2 etcdctl get a', 'unsupported API version'],
  ['ETCDCTL_HEX=true etcdctl get a --hex', 'conflicting environment variable'],
  ['etcdctl get a --endpoints etcd-1', 'missing port'],
  ['etcdctl get a --endpoints https://etcd-1:2379', 'does not look like a TLS handshake'],
  ['etcdctl get a --user root', 'has no effect'],
])('%s: %s', async (script, message) => {
  expect((await terminal.sh(script)).stderr).toContain(message);
});

test('an empty key deletes nothing, unless it is a prefix', async () => {
  await output('etcdctl put a 1; etcdctl put /b 2');
  expect((await terminal.sh('etcdctl del --prefix')).stderr).toContain('needs one argument');
  for (const range of ['""', '"" ""'])
    expect((await terminal.sh(`etcdctl del ${range}`)).stderr).toContain('etcdserver: key is not provided');
  for (const key of ['.', '..', '/', '%', '?', '#']) {
    expect(await output(`etcdctl del '${key}'`)).toBe('0\n');
  }
  for (const command of ['member remove', 'lease revoke', 'compaction'])
    for (const id of ['', '""', '.', '..']) expect((await terminal.sh(`etcdctl ${command} ${id}`)).code).not.toBe(0);
  expect(await output('etcdctl del "" --prefix')).toBe('2\n');
});
