import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished } from 'vitest';
import { needsPosix } from '../base/lib/testing/posix.ts';

needsPosix('signals').test('Ctrl-C ends a start that waits for etcd', { timeout: 180_000 }, async () => {
  const silentEtcd = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1');
  onTestFinished(() => void silentEtcd.close());
  await once(silentEtcd, 'listening');
  const { port } = silentEtcd.address() as AddressInfo;
  const flags = ['--secure-port=0', `--etcd-servers=http://127.0.0.1:${port}`];
  const server = spawn(process.execPath, ['scripts/drydock.mjs', 'serve', ...flags], { stdio: 'ignore' });
  onTestFinished(() => void server.kill('SIGKILL'));
  await once(silentEtcd, 'connection');
  server.kill('SIGINT');
  await expect.poll(() => server.signalCode ?? server.exitCode).toBe('SIGINT');
});
