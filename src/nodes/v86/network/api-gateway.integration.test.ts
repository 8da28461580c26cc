// Pods as API clients: real TLS with the cluster CA, and bidirectional streaming.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { createMemoryBlocks } from '../../../base/env/simulated/memory-blocks.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { type Authority, openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import { noImage } from '../../machine/testing/image.ts';
import { startTestNodes } from '../testing/node.ts';
import { sandboxConfig } from '../testing/pods.ts';

const address = '172.18.0.1';

skipIf(noImage).describe('the API server as pods reach it', { timeout: 120_000 }, () => {
  let node: Awaited<ReturnType<typeof startTestNodes>>[number];
  let authority: Authority;
  let container: string;
  let requests: Request[] = [];
  const decoder = new TextDecoder();

  const curl = async (...args: string[]) => {
    const command = ['curl', '-sS', '--cacert', '/tls/ca.crt', '--resolve', `kubernetes.default.svc:6443:${address}`];
    const result = await node.runtime.execSync(container, [...command, ...args], 60);
    return { ...result, stdout: decoder.decode(result.stdout), stderr: decoder.decode(result.stderr) };
  };

  beforeAll(async () => {
    authority = await openAuthority(Date.now());
    const pair = await authority.issueServer(['kubernetes.default.svc'], [address]);
    const apiServer = { address, port: 6443, keyPair: async () => pair, server: 'http://node-1:1' };
    [node] = (await startTestNodes(1, createMemoryBlocks(), { apiServer })) as [typeof node];
    node.env.network.serve('node-1:1', async (request) => {
      requests.push(request);
      const { pathname } = new URL(request.url);
      if (pathname === '/watch') {
        const events = new ReadableStream<Uint8Array>({
          start: (controller) => controller.enqueue(new TextEncoder().encode('first\n')),
        });
        return new Response(events);
      }
      return new Response(`${request.method} ${await request.text()}`, { status: pathname === '/new' ? 201 : 200 });
    });
    await node.runtime.pullImage('curlimages/curl');
    const pod = sandboxConfig('client');
    const volume = await node.os.volumePath(pod.metadata.uid, 'tls');
    const other = await openAuthority(Date.now());
    const file = (path: string, text: string) => ({ path, content: new TextEncoder().encode(text), mode: 0o644 });
    await node.os.writeVolume(volume, [file('ca.crt', authority.certificate), file('other.crt', other.certificate)]);
    const mounts = [{ hostPath: volume, containerPath: '/tls', readonly: true }];
    const config = plainContainer('curlimages/curl', ['sleep', '100000'], { mounts });
    container = await node.runtime.createContainer(await node.runtime.runPodSandbox(pod), config);
    await node.runtime.startContainer(container);
  }, 180_000);
  afterAll(() => node?.machine.stop());

  test('requests and responses pass through unchanged', async () => {
    requests = [];
    const url = 'https://kubernetes.default.svc:6443/new?dryRun=All';
    const { stdout, stderr } = await curl('-w', ' %{http_code}', '-H', 'Authorization: Bearer me', '-d', 'body', url);
    expect({ stdout, stderr }).toEqual({ stdout: 'POST body 201', stderr: '' });
    expect(requests[0]?.url).toBe('http://node-1:1/new?dryRun=All');
    expect(requests[0]?.headers.get('authorization')).toBe('Bearer me');
  });

  test('a long body goes through', async () => {
    const script = `head -c 300000 /dev/zero | tr '\\0' x | curl -sS --cacert /tls/ca.crt --data-binary @- https://${address}:6443/ | wc -c`;
    const { stdout } = await node.runtime.execSync(container, ['sh', '-c', script], 60);
    expect(decoder.decode(stdout).trim()).toBe('300005');
  });

  test('a client that trusts another CA fails before it sends a request', async () => {
    requests = [];
    const { exitCode, stderr } = await curl('--cacert', '/tls/other.crt', 'https://kubernetes.default.svc:6443/');
    expect({ exitCode, stderr }).toEqual({ exitCode: 60, stderr: expect.stringContaining('certificate') });
    expect(requests).toEqual([]);
  });

  test('a watch streams events, and is cancelled when the client disconnects', async () => {
    requests = [];
    const script = `curl -sSN --cacert /tls/ca.crt https://${address}:6443/watch > /tmp/seen & until grep . /tmp/seen; do sleep 0.1; done; kill $!`;
    const { stdout } = await node.runtime.execSync(container, ['sh', '-c', script], 60);
    expect(decoder.decode(stdout)).toBe('first\n');
    await expect.poll(() => requests[0]?.signal.aborted, { timeout: 10_000 }).toBe(true);
  });
});
