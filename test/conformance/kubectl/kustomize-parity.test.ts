// Kustomizations built by our kubectl and by the real one: the same objects, hashes and refusals.

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { memoryFiles } from '../../../src/base/files/memory-files.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findKubectl134 } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { createKubeconfig, type KubectlIo, runKubectl } from '../../../src/tools/kubectl/index.ts';
import { sound } from '../apiserver/manifests/sound.ts';
import { caseFiles } from './kustomize-cases.ts';

const host = '{kind: ConfigMap, name: conf, fieldPath: data.host}';
const replacing: Record<string, string> = Object.fromEntries(
  Object.entries({
    copied: `replacements:
- source: {kind: ConfigMap, name: conf, fieldPath: data.host, options: {delimiter: ":", index: 1}}
  targets:
  - {select: {kind: Deployment}, fieldPaths: [spec.replicas, "spec.template.spec.containers.[name=server].env.[name=COUNT].value"]}
  - {select: {kind: Service, name: shop}, fieldPaths: [spec.ports.0.port, 'metadata.annotations.a\\.b/c', "metadata.annotations.[a.b/d]"], options: {create: true}}
- {path: more.yaml}
namePrefix: my-
`,
    created: `replacements:
- source: ${host}
  targets:
  - {select: {kind: Deployment}, fieldPaths: ["spec.template.spec.containers.[name=more].image", spec.other.deep], options: {create: true}}
- source: {kind: Deployment, fieldPath: spec.replicas}
  targets: [{select: {kind: ConfigMap}, fieldPaths: [data.count, data.new], options: {create: true}}]
- source: {kind: Service, fieldPath: spec.ports}
  targets: [{select: {name: shop}, reject: [{kind: Service}], fieldPaths: [spec.ports], options: {create: true}}]
- {sourceValue: last, targets: [{select: {kind: Nope}}, {select: {kind: Deployment}, fieldPaths: [metadata.labels.app], options: {delimiter: "-", index: 9}}]}
`,
    'no-field': `replacements: [{source: ${host}, targets: [{select: {kind: Deployment}, fieldPaths: [spec.template.spec.containers.*.nope]}]}]`,
    'no-element': `replacements: [{source: ${host}, targets: [{select: {kind: Deployment}, fieldPaths: [spec.template.spec.containers.4.image]}]}]`,
    'no-source': 'replacements: [{source: {kind: Nope}, targets: [{select: {kind: Service}}]}]',
    'two-sources': 'replacements: [{source: {name: shop}, targets: [{select: {kind: Service}}]}]',
    'no-value':
      'replacements: [{source: {kind: ConfigMap, fieldPath: data.nope}, targets: [{select: {kind: Service}}]}]',
    'no-part': `replacements: [{source: {kind: ConfigMap, fieldPath: data.host, options: {delimiter: ":", index: 5}}, targets: [{select: {kind: Service}}]}]`,
    'no-target': `replacements: [{source: ${host}}]`,
    'no-selection': `replacements: [{source: ${host}, targets: [{fieldPaths: [a]}]}]`,
    misspelt: `replacements: [{source: ${host}, target: 1}]`,
    vars: `namePrefix: my-
configMapGenerator: [{name: made, literals: [a=b]}]
vars:
- {name: SHOP, objref: {kind: Service, name: shop, apiVersion: v1}}
- {name: MADE, objref: {kind: ConfigMap, name: made, apiVersion: v1}}
- {name: PORT, objref: {kind: Service, name: shop, apiVersion: v1}, fieldref: {fieldpath: "spec.ports[0].port"}}
- {name: IDLE, objref: {kind: Service, name: shop, apiVersion: v1}}
`,
    'vars-of-none': 'vars: [{name: SHOP, objref: {kind: Service, name: nope, apiVersion: v1}}]',
  }).flatMap(([name, text]) => [
    [`${name}/kustomization.yaml`, `resources: [app.yaml]\n${text}`],
    [
      `${name}/more.yaml`,
      `- source: ${host}\n  targets: [{select: {kind: Deployment}, fieldPaths: [spec.template.spec.containers.*.image], options: {delimiter: ":", index: 1}}]\n`,
    ],
    [
      `${name}/app.yaml`,
      `apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, labels: {app: shop}}
spec:
  replicas: 2
  template:
    spec:
      containers:
      - name: server
        image: nginx:1.27
        args: [--peer=$(SHOP):$(PORT), $(NOPE), $$(SHOP), $(MADE)]
        env: [{name: COUNT, value: "1"}, {name: PORT, value: $(PORT)}]
      - {name: extra, image: "busybox:1.36"}
---
apiVersion: v1
kind: Service
metadata: {name: shop, annotations: {a.b/c: z}}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: conf}
data: {host: "shop.example:8080", count: "7", text: $(SHOP)}
`,
    ],
  ]),
);

const files: Record<string, string> = {
  'base/kustomization.yaml': `resources: [app.yaml, service.yaml, ingress.yaml, job.yaml]
configMapGenerator:
- {name: settings, literals: [a=b, c=d], files: [notes.txt]}
secretGenerator:
- {name: keys, literals: [p=word]}
`,
  'base/app.yaml': sound.deployment.replace(
    '          env:\n',
    `          envFrom:
            - configMapRef: {name: settings}
          env:
            - name: KEY
              valueFrom: {secretKeyRef: {name: keys, key: p}}
`,
  ),
  'base/service.yaml': sound.service,
  'base/ingress.yaml': sound.ingress,
  'base/job.yaml': sound.cronJob,
  'base/notes.txt': 'hello\n',
  'production/kustomization.yaml': `resources: [../base]
namespace: production
namePrefix: big-
nameSuffix: "-1"
labels:
- {pairs: {stage: production}}
- {pairs: {team: blue}, includeSelectors: true}
commonAnnotations: {note: hello}
images:
- {name: nginx, newTag: "1.28"}
- {name: busybox, newName: registry.example/box, digest: "sha256:${'0123456789abcdef'.repeat(4)}"}
replicas: [{name: shop, count: 3}]
configMapGenerator:
- {name: settings, behavior: merge, literals: [c=changed]}
patches:
- path: memory.yaml
- target: {kind: Service}
  patch: |-
    - {op: replace, path: /spec/type, value: ClusterIP}
`,
  'production/memory.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec: {template: {spec: {containers: [{name: server, resources: {limits: {memory: 64Mi}}}, {name: extra, image: busybox}]}}}
`,
  'old/kustomization.yaml': `bases: [../base]
commonLabels: {team: red}
generatorOptions: {disableNameSuffixHash: true, labels: {made: here}}
secretGenerator:
- {name: tls, type: kubernetes.io/tls, literals: [tls.crt=x, tls.key=y]}
patchesStrategicMerge:
- |-
  apiVersion: v1
  kind: Service
  metadata: {name: shop}
  $patch: delete
`,
  'component/kustomization.yaml': `apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: Deployment}
  patch: '[{"op": "replace", "path": "/spec/replicas", "value": 7}]'
`,
  'composed/kustomization.yaml': 'resources: [../base]\ncomponents: [../component]\n',
  'variables/kustomization.yaml': `configMapGenerator:
- {name: e, envs: [e.env]}
secretGenerator:
- {name: f, files: [k=e.env], options: {immutable: true, annotations: {a: b}}}
`,
  'variables/e.env': 'A=1\n# no\nB=two words\n',
  'nothing/kustomization.yaml': '',
  'unknown/kustomization.yaml': 'resource: [a]\n',
  'unaimed/kustomization.yaml':
    'resources: [../base]\npatches:\n- patch: |-\n    apiVersion: v1\n    kind: Service\n    metadata: {name: nope}\n',
  'uncounted/kustomization.yaml': 'resources: [../base]\nreplicas: [{name: nope, count: 1}]\n',
  ...replacing,
  ...caseFiles,
  'untrue/kustomization.yaml': 'resources: [../base]\nnamespace: on\n',
};

const found = findKubectl134();
const binary = found.path ?? '';

skipIf(found.missing).describe('kubectl kustomize', () => {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'drydock-kustomize-'));
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const names = [...new Set(Object.keys(files).map((name) => dirname(name)))].filter(
    (name) => name !== 'component' && !name.includes('/'),
  );
  test.each(names)('%s', async (name) => {
    const real = spawnSync(binary, ['kustomize', name], { cwd: folder, encoding: 'utf8' });
    const ours = { status: 0, stdout: '', stderr: '' };
    const io = {
      stdout: (data: string) => {
        ours.stdout += data;
      },
      stderr: (data: string) => {
        ours.stderr += data;
      },
      files: memoryFiles(files),
      config: createKubeconfig(),
    } as unknown as KubectlIo;
    ours.status = await runKubectl(['kustomize', name], io);
    const cause = files[`${name}/error`];
    if (cause) {
      for (const result of [real, ours])
        expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining(cause) });
      return;
    }
    const bare = (text: string) => text.replace(/^I\d+ .*?\] /gm, '');
    expect(ours).toEqual({
      status: real.status,
      stdout: real.stdout,
      stderr: bare(real.stderr),
    });
  });
});
