// The real kubectl applies an export to another cluster, with the command named in the exported file.

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { type Headless, startHeadless } from '../../../src/cli/bridge/headless/headless.ts';
import { findKubectl } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { createKubeconfig, exportManifests, type KubectlIo, runKubectl } from '../../../src/tools/kubectl/index.ts';
import { plainCluster } from '../support/plain-cluster.ts';
import { useKubectl } from './steps.ts';

const found = findKubectl();
const binary = found.path ?? '';

const manifests = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: boats.harbour.example}
spec:
  group: harbour.example
  scope: Namespaced
  names: {plural: boats, singular: boat, kind: Boat}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: keeper
      containers: [{name: web, image: nginx, envFrom: [{configMapRef: {name: words}}, {secretRef: {name: password}}]}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: keeper, namespace: shop}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: words, namespace: shop}
data: {greeting: ahoy}
---
apiVersion: v1
kind: Secret
metadata: {name: password, namespace: shop}
stringData: {word: sesame}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: redis, volumeMounts: [{name: data, mountPath: /data}]}]}
  volumeClaimTemplates:
  - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: once, namespace: shop}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: once, image: busybox, command: [date]}]}}}
---
apiVersion: v1
kind: Pod
metadata: {name: alone}
spec: {containers: [{name: alone, image: 'argo:1'}]}
`;
const boat = `
apiVersion: harbour.example/v1
kind: Boat
metadata: {name: argo, namespace: shop}
spec: {oars: 50}
`;

skipIf(found.missing).describe('the objects of a sandbox', { timeout: 120_000 }, () => {
  const kubectl = useKubectl(binary);
  const clock = new ScaledClock();
  let sandbox: Headless;
  beforeAll(async () => {
    sandbox = await startHeadless(plainCluster);
  }, 60_000);
  afterAll(async () => {
    await sandbox.stop();
    clock.close();
  });

  const ioOf = (cluster: Headless, file = ''): KubectlIo => ({
    fetch: (path, init = {}) =>
      cluster.handle(
        new Request(`https://kube-apiserver:6443${path}`, {
          ...init,
          headers: { ...(init.headers as Record<string, string>), authorization: `Bearer ${cluster.adminToken}` },
        }),
      ),
    stdout: () => {},
    stderr: () => {},
    files: { read: async () => file, list: async () => ['file.yaml'] },
    clock,
    config: createKubeconfig(),
  });

  test('are recreated identically on another cluster by one command', async () => {
    // Simulates the installation of the ingress controller with the first Ingress.
    const create = async (path: string, manager: string, object: object) => {
      const headers = { 'content-type': 'application/json', 'user-agent': manager };
      const response = await ioOf(sandbox).fetch(path, { method: 'POST', headers, body: JSON.stringify(object) });
      expect(response.status).toBe(201);
    };
    const within = '/api/v1/namespaces/ingress-nginx';
    await create('/api/v1/namespaces', 'addon-manager', { metadata: { name: 'ingress-nginx' } });
    await create(`${within}/serviceaccounts`, 'addon-manager', { metadata: { name: 'ingress-nginx' } });
    expect(await exportManifests(ioOf(sandbox), [])).toMatchObject({ text: '', needs: [] });
    await create(`${within}/configmaps`, 'kubectl', { metadata: { name: 'mine' }, data: { a: 'b' } });
    expect((await exportManifests(ioOf(sandbox), [])).text.match(/^kind: .*/gm)).toEqual([
      'kind: Namespace',
      'kind: ConfigMap',
    ]);
    for (const file of [manifests, boat])
      await expect.poll(() => runKubectl('apply -f file.yaml', ioOf(sandbox, file)), { timeout: 20_000 }).toBe(0);

    const { text, command, needs } = await exportManifests(ioOf(sandbox), ['docker.io/library/argo:1']);
    expect(needs).toEqual([
      'the image argo:1, which you loaded into Drydock from a file: kind load image-archive FILE',
    ]);
    expect(text).toContain(`#   ${command}\n`);
    // No cluster-specific fields remain.
    expect(text).not.toMatch(/uid|resourceVersion|status:|clusterIP|nodeName|terminationMessage|storageClassName|null/);

    writeFileSync(join(kubectl.home, 'cluster.yaml'), text);
    const env = { PATH: `${dirname(binary)}:${process.env['PATH']}` };
    const applied = await kubectl.run(['-c', `cd "$HOME" && ${command}`], { program: 'sh', env });
    expect(applied.code, applied.output).toBe(0);
    expect(applied.output).toContain('boat.harbour.example/argo created');

    const soon = (args: string, output: string) =>
      expect.poll(async () => (await kubectl.run(args.split(' '))).output, { timeout: 60_000 }).toBe(output);
    await soon(
      'get deployment,statefulset,job -n shop -o jsonpath={.items[*].status.readyReplicas}{.items[*].status.succeeded}',
      '2 11',
    );
    await soon('get pod alone -o jsonpath={.status.phase}', 'Running');
    expect((await exportManifests(ioOf(kubectl.cluster), ['docker.io/library/argo:1'])).text).toBe(text);
  });
});
