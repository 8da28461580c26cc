// The real kubectl's multi-step features: editors, proxies, streams, port forwarding, CSRs, kustomizations and plugins.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findKubectl } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { openListeningPods, talk } from '../support/listening-pods.ts';
import { useKubectl } from './steps.ts';

const found = findKubectl();
const binary = found.path ?? '';

const kubectl = useKubectl(binary);
const { run, background } = kubectl;

const get = (options: { port?: number; socketPath?: string; path: string }): Promise<string> =>
  new Promise((resolve, reject) => {
    const out = request({ host: '127.0.0.1', ...options }, (response) => {
      let text = '';
      response.on('data', (chunk) => {
        text += String(chunk);
      });
      response.on('end', () => resolve(text));
    });
    out.on('error', reject);
    out.end();
  });

skipIf(found.missing).describe('kubectl', { timeout: 90_000 }, () => {
  test('edit opens the object in an editor and sends what it saved', async () => {
    await run(['create', 'configmap', 'edited', '--from-literal=colour=red']);
    const edit = await run(['edit', 'configmap', 'edited'], { env: { KUBE_EDITOR: 'sed -i s/red/blue/' } });
    expect(edit.output).toContain('configmap/edited edited');
    expect((await run(['get', 'configmap', 'edited', '-o', 'jsonpath={.data.colour}'])).output).toBe('blue');
    expect((await run(['edit', 'configmap', 'edited'], { env: { KUBE_EDITOR: 'true' } })).output).toContain(
      'Edit cancelled, no changes made.',
    );
  });

  test('certificate approve and deny', async () => {
    const csr = (name: string) => `
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: ${name}}
spec:
  request: ${Buffer.from('-----BEGIN CERTIFICATE REQUEST-----\nMAA=\n-----END CERTIFICATE REQUEST-----\n').toString('base64')}
  signerName: example.com/signer
  usages: [client auth]
`;
    for (const name of ['good', 'bad']) await run(['create', '-f', '-'], { stdin: csr(name) });
    expect((await run(['certificate', 'approve', 'good'])).output).toContain(
      'certificatesigningrequest.certificates.k8s.io/good approved',
    );
    expect((await run(['certificate', 'deny', 'bad'])).output).toContain('/bad denied');
    const { output } = await run(['get', 'csr']);
    expect(output).toMatch(/^good .* example.com\/signer +kubernetes-admin +<none> +Approved$/m);
    expect(output).toMatch(/^bad .* Denied$/m);
  });

  test('kustomize and apply -k', async () => {
    const folder = join(kubectl.home, 'kustomization');
    mkdirSync(folder);
    writeFileSync(join(folder, 'map.yaml'), 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: base}\ndata: {a: b}\n');
    writeFileSync(
      join(folder, 'kustomization.yaml'),
      'namePrefix: my-\nlabels: [{pairs: {made: here}}]\nresources: [map.yaml]\n',
    );
    expect((await run(['kustomize', folder])).output).toContain('name: my-base');
    expect((await run(['apply', '-k', folder])).output).toContain('configmap/my-base created');
    expect((await run(['get', 'configmap', '-l', 'made=here', '-o', 'name'])).output).toContain('configmap/my-base');
  });

  test('plugins', async () => {
    writeFileSync(join(kubectl.home, 'kubectl-hello'), '#!/bin/sh\necho hello from a plugin\n', { mode: 0o755 });
    const env = { PATH: `${kubectl.home}:${process.env['PATH']}` };
    expect((await run(['plugin', 'list'], { env })).output).toContain('kubectl-hello');
    expect((await run(['hello'], { env })).output).toContain('hello from a plugin');
  });

  test('proxy --port 0 (Kubectl client Proxy server should support proxy with --port 0)', () =>
    background(['proxy', '--port=0'], /Starting to serve on 127\.0\.0\.1:\d+/, async (printed) => {
      const port = Number(/127\.0\.0\.1:(\d+)/.exec(printed)?.[1]);
      expect(JSON.parse(await get({ port, path: '/api/' }))).toMatchObject({ kind: 'APIVersions', versions: ['v1'] });
    }));

  test('proxy --unix-socket (Kubectl client Proxy server should support --unix-socket=/path)', () => {
    const socketPath = join(kubectl.home, 'proxy.sock');
    return background(['proxy', `--unix-socket=${socketPath}`], /Starting to serve on/, async () => {
      await expect.poll(() => existsSync(socketPath)).toBe(true);
      expect(JSON.parse(await get({ socketPath, path: '/api/' }))).toMatchObject({ kind: 'APIVersions' });
    });
  });

  test('get --watch prints rows as they come', () =>
    background(['get', 'configmaps', '--watch'], /kube-root-ca\.crt/, async () => {
      expect((await run(['create', 'configmap', 'late'])).output).toContain('created');
    }));

  test('exec, attach and debug against a hollow node', async () => {
    await run(['run', 'talker', '--image=busybox', '--', 'sh', '-c', 'echo hello; sleep 3600']);
    await run(['wait', '--for=condition=Ready', 'pod/talker', '--timeout=60s']);
    expect((await run(['logs', 'talker'])).output).toContain('hello');
    // A hollow node has no processes: the stream opens, reports that on stderr, and exits with 126 (cannot execute).
    const exec = await run(['exec', 'talker', '--', 'ls']);
    expect(exec.code).toBe(126);
    expect(exec.output).toContain('command terminated with exit code 126');
    const attach = await run(['attach', 'talker']);
    expect(attach.code).not.toBe(0);
    expect((await run(['exec', 'nobody', '--', 'ls'])).output).toContain('pods "nobody" not found');
    const debug = await run(['debug', 'talker', '--image=busybox', '--attach=false', '--', 'sleep', '1']);
    expect(debug.code, debug.output).toBe(0);
    const names = await run(['get', 'pod', 'talker', '-o', 'jsonpath={.spec.ephemeralContainers[*].name}']);
    expect(names.output).toMatch(/^debugger-\w+$/);
  });

  test('exec over SPDY, where WebSockets are switched off', async () => {
    const env = { KUBECTL_REMOTE_COMMAND_WEBSOCKETS: 'false' };
    const printed = await run(['exec', 'talker', '-c', 'talker', '--', 'echo', 'over', 'spdy'], { env });
    expect(printed).toEqual({ code: 0, output: 'over spdy\n' });
    expect((await run(['exec', 'talker', '--', 'sh', '-c', 'exit 3'], { env })).code).toBe(3);
    expect((await run(['exec', 'nobody', '--', 'ls'], { env })).output).toContain('pods "nobody" not found');
  });

  test.each([
    ['through a WebSocket', 'true'],
    ['over SPDY', 'false'],
  ])('port-forward %s', async (_how, webSockets) => {
    const env = { KUBECTL_PORT_FORWARD_WEBSOCKETS: webSockets };
    const forward = ['port-forward', 'talker', ':80', ':81'];
    const ports = async (printed: string) =>
      [...printed.matchAll(/127\.0\.0\.1:(\d+) -> /g)].map((match) => Number(match[1]));
    const podServer = await openListeningPods(kubectl.cluster, kubectl.home);
    try {
      const config = ['--kubeconfig', join(kubectl.home, 'listening')];
      await background(
        [...config, ...forward],
        /-> 81/,
        async (firstOutput) => {
          const [first = 0] = await ports(firstOutput);
          const responses = await Promise.all(['one', 'x'.repeat(200_000), 'two'].map((text) => talk(first, text)));
          expect(responses).toEqual(['ONE', 'X'.repeat(200_000), 'TWO']);
        },
        env,
      );
    } finally {
      await podServer.close();
    }
    // Nothing listens in a hollow node's pod. Since 1.23 kubectl gives up after that.
    const printed = await background(
      forward,
      /-> 81/,
      async (firstOutput, waitForOutput) => {
        const [first = 0] = await ports(firstOutput);
        expect(await talk(first, 'hello')).toBe('');
        await waitForOutput(/error forwarding port 80/);
      },
      env,
    );
    expect(printed).toContain('error forwarding port 80 to pod talker');
    expect((await run(['port-forward', 'nobody', ':80'], { env })).output).toContain('pods "nobody" not found');
  });
});

skipIf(found.missing).test('the generated kubeconfig points to the cluster', () => {
  expect(readFileSync(join(kubectl.home, 'config'), 'utf8')).toContain(`server: ${kubectl.cluster.url}`);
});
