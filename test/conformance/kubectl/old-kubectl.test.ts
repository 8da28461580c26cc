// Debian's kubectl 1.20 against a fresh control plane over HTTPS: legacy discovery, the schema in protobuf, validation
// by the client, and streams over SPDY.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { openListeningPods, talk } from '../support/listening-pods.ts';
import { findDebianKubectl } from './debian-kubectl.ts';
import { chapters } from './old-kubectl-commands.ts';
import { useKubectl, walkThrough } from './steps.ts';

const found = findDebianKubectl();
const binary = found.path ?? '';
const kubectl = useKubectl(binary);

walkThrough(kubectl, chapters, found.missing);

skipIf(found.missing).describe('multi-step commands', { timeout: 90_000 }, () => {
  test('creates, applies, gets, patches and deletes', async () => {
    const outputOf = async (...args: string[]) => (await kubectl.run(args)).output;
    expect(await outputOf('version')).toMatch(/Server Version:.*v?1\.?.*36/);
    expect(await outputOf('create', 'configmap', 'old', '--from-literal=a=b')).toContain('configmap/old created');
    const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: older}\ndata: {a: b}\n';
    expect((await kubectl.run(['apply', '-f', '-'], { stdin: manifest })).output).toContain('configmap/older created');
    expect((await kubectl.run(['apply', '-f', '-'], { stdin: manifest.replace('a: b', 'a: c') })).output).toContain(
      'configmap/older configured',
    );
    expect(await outputOf('get', 'configmap', 'older', '-o', 'jsonpath={.data.a}')).toBe('c');
    expect(await outputOf('patch', 'configmap', 'older', '-p', '{"data":{"x":"y"}}')).toContain('patched');
    expect(await outputOf('label', 'configmap', 'older', 'tier=back')).toContain('labeled');
    expect(await outputOf('get', 'nodes')).toMatch(/^node-1 +Ready/m);
    expect(await outputOf('describe', 'node', 'node-1')).toContain('Kubelet Version');
    expect(await outputOf('explain', 'pod.spec')).toContain('containers');
    expect(await outputOf('create', 'deployment', 'old', '--image=nginx')).toContain('deployment.apps/old created');
    expect(await outputOf('rollout', 'status', 'deployment/old', '--timeout=60s')).toContain('successfully rolled out');
    expect(await outputOf('delete', 'deployment/old', 'configmap/old', 'configmap/older')).toContain('deleted');
  });

  test('edit', async () => {
    await kubectl.run(['create', 'configmap', 'edited', '--from-literal=colour=red']);
    const edit = (editor: string) => kubectl.run(['edit', 'cm', 'edited'], { env: { KUBE_EDITOR: editor } });
    expect((await edit('sed -i s/red/blue/')).output).toContain('configmap/edited edited');
    expect((await kubectl.run(['get', 'cm', 'edited', '-o', 'jsonpath={.data.colour}'])).output).toBe('blue');
    expect((await edit('true')).output).toContain('Edit cancelled, no changes made.');
  });

  test('kustomize and apply -k', async () => {
    const folder = join(kubectl.home, 'kustomization');
    mkdirSync(folder);
    writeFileSync(join(folder, 'map.yaml'), 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: base}\ndata: {a: b}\n');
    writeFileSync(join(folder, 'kustomization.yaml'), 'namePrefix: my-\nresources: [map.yaml]\n');
    expect((await kubectl.run(['kustomize', folder])).output).toContain('name: my-base');
    expect((await kubectl.run(['apply', '-k', folder])).output).toContain('configmap/my-base created');
  });

  test('get --watch prints rows as they come', () =>
    kubectl.background(['get', 'configmaps', '--watch'], /kube-root-ca\.crt/, async () => {
      expect((await kubectl.run(['create', 'configmap', 'late'])).output).toContain('created');
    }));

  test('port-forward reports failed connections and continues', async () => {
    await kubectl.run(['run', 'silent', '--image=busybox', '--', 'sleep', '3600']);
    await kubectl.run(['wait', '--for=condition=Ready', 'pod/silent', '--timeout=60s']);
    const printed = await kubectl.background(
      ['port-forward', 'silent', ':80'],
      /127\.0\.0\.1:\d+ -> 80/,
      async (firstOutput, waitForOutput) => {
        const port = Number(/127\.0\.0\.1:(\d+)/.exec(firstOutput)?.[1]);
        for (let i = 0; i < 2; i++) expect(await talk(port, 'hello')).toBe('');
        await waitForOutput(/(an error occurred[\s\S]*){2}/);
      },
    );
    expect(printed.match(/Handling connection for \d+/g)).toHaveLength(2);
    expect(
      printed.match(/an error occurred forwarding \d+ -> 80: error forwarding port 80 to pod silent/g),
    ).toHaveLength(2);
  });

  test('port-forward carries concurrent connections', async () => {
    const podServer = await openListeningPods(kubectl.cluster, kubectl.home);
    const config = ['--kubeconfig', join(kubectl.home, 'listening')];
    const long = 'x'.repeat(3_000_000);
    try {
      await kubectl.background(
        [...config, 'port-forward', 'silent', ':80'],
        /127\.0\.0\.1:\d+ -> 80/,
        async (firstOutput) => {
          const port = Number(/127\.0\.0\.1:(\d+)/.exec(firstOutput)?.[1]);
          const responses = await Promise.all(['hello', long, 'bye'].map((text) => talk(port, text)));
          expect(responses.map((text) => text.length)).toEqual([5, 3_000_000, 3]);
          expect([responses[0], responses[2]]).toEqual(['HELLO', 'BYE']);
          expect(responses[1]).toBe(long.toUpperCase());
        },
      );
    } finally {
      await podServer.close();
    }
  });
});
