// Stalled streams between the real kubectl and a real engine. src/cli/bridge/gateway/back-pressure.test.ts counts the bytes.

import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findKubectl } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { startTestEngine, type TestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { missing, patiently } from './kubectl.ts';
import { busybox, ServeProcess } from './serve-process.ts';

/** More than all buffers on the way can hold. */
const input = randomBytes(32 * 2 ** 20);
const listeners = 'nc -ll -p 81 -e md5sum & nc -ll -p 82 -e yes endless & sleep 1000';

skipIf(missing).describe('streams to a Docker node', { timeout: 240_000 }, () => {
  let engine: TestEngine;
  let server: ServeProcess;

  beforeAll(async () => {
    engine = await startTestEngine();
    server = new ServeProcess();
    await server.start('--nodes=1', `--docker=${engine.socketPath}`);
    const spec = { terminationGracePeriodSeconds: 0, containers: [busybox(listeners)] };
    await server.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'pod' }, spec });
    await server.eventually('exec pod -- netstat -ltn', /(:8[12] .*){2}/s);
  }, 240_000);

  afterAll(async () => {
    await server?.dispose();
    await engine?.stop();
  }, 120_000);

  const processes = () => server.ok('exec pod -- ps -o args');

  describe.each([
    ['WebSocket', 'true'],
    ['SPDY', 'false'],
  ])('over %s', (_, webSockets) => {
    function kubectl(...args: string[]) {
      const switches = { KUBECTL_REMOTE_COMMAND_WEBSOCKETS: webSockets, KUBECTL_PORT_FORWARD_WEBSOCKETS: webSockets };
      const env = { ...server.env, ...switches, KUBECONFIG: server.kubeconfig };
      const child = spawn(findKubectl().path ?? '', args, { env });
      child.stdin.on('error', () => {});
      onTestFinished(() => void child.kill('SIGKILL'));
      return child;
    }
    const exec = (script: string) => kubectl('exec', '-i', 'pod', '--', 'sh', '-c', script);

    test('exec returns all input that had to wait, and the exit code', async () => {
      const child = exec('sleep 1; cat; exit 7');
      child.stdin.end(input);
      const [output, [code]] = await Promise.all([buffer(child.stdout), once(child, 'exit')]);
      expect([output.equals(input), code]).toEqual([true, 7]);
    });

    test('exec keeps the output that is unread when the process exits', async () => {
      const count = `/tmp/written-${webSockets}`;
      const stopAndCount = `kill -STOP $!; awk '/wchar/ { print $2 }' /proc/$!/io >${count}; kill -KILL $!`;
      const child = exec(`dd if=/dev/zero bs=4096 & sleep 3; ${stopAndCount}`);
      await server.eventually(`exec pod -- cat ${count}`, /^\d+/);
      // The engine discards its pipes after 2 s.
      await sleep(3000);
      const { length } = await buffer(child.stdout);
      expect(length).toBeGreaterThanOrEqual(Number(await server.ok(`exec pod -- cat ${count}`)));
    });

    test('a process that does not read its input is killed when kubectl is', async () => {
      const child = exec('exec sleep 777');
      child.stdin.write(input);
      await expect.poll(processes, patiently).toContain('sleep 777');
      child.kill('SIGKILL');
      await expect.poll(processes, patiently).not.toContain('sleep 777');
    });

    test('port-forward passes a half-close on, and closes its connections when kubectl ends', async () => {
      const child = kubectl('port-forward', 'pod', ':81', ':82', '-v=4');
      const log = text(child.stderr);
      let printed = '';
      child.stdout.on('data', (chunk) => {
        printed += chunk;
      });
      await expect.poll(() => printed, patiently).toContain('-> 82');
      const dial = (port: number) => connect(Number(new RegExp(`1:(\\d+) -> ${port}`).exec(printed)?.[1]), '127.0.0.1');
      expect(await text(dial(81).end(input))).toContain(createHash('md5').update(input).digest('hex'));

      const download = dial(82).end();
      await once(download, 'data');
      download.on('error', () => {}).pause();
      expect(await processes()).toMatch(/^yes endless/m);
      child.kill('SIGKILL');
      await expect.poll(processes, patiently).not.toMatch(/^yes endless/m);
      download.destroy();
      expect(await log).not.toContain('fallback');
    });
  });
});
