// Runs the same steps with our kubectl and the real one on separate servers, and compares output, editor contents and
// final state.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { findKubectl134 } from '../../../src/kubernetes/api/testing/real-kubectl.ts';
import { type KubectlFixture, runReal, startFixture } from './our-kubectl.ts';
import { type Step, workflowFiles, workflows } from './workflows.ts';

const found = findKubectl134();
const binary = found.path ?? '';

const configMap = (name: string, labels: string, value: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, labels: {${labels}}}\ndata: {k: "${value}"}\n`;
const files: Record<string, string> = {
  ...workflowFiles,
  'both/a.yaml': configMap('a', 'app: web', '1'),
  'both/b.yaml': configMap('b', 'app: web', '1'),
  'both/other.yaml': configMap('c', 'app: other', '1'),
  'one/a.yaml': configMap('a', 'app: web', '2'),
  'later.yaml': configMap('later', 'app: later', '1'),
  'account.yaml': 'apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}\n',
  'shop.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: c, image: nginx}]}}
`,
  'nameless.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {generateName: x-}\n',
  'exported.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: x, namespace: "", resourceVersion: "7"}\n',
  'login.json': '{"auths":{"registry.example":{"auth":"YW5uOnB3"}}}',
  'tolerant.yaml': `apiVersion: v1
kind: Pod
metadata: {name: tolerant}
spec: {containers: [{name: c, image: nginx}], tolerations: [{key: a, operator: Exists}]}
`,
};

const stories: Record<string, Step[]> = {
  ...workflows,
  'create secret docker-registry --from-file': [
    'create secret docker-registry login --from-file=login.json',
    'create secret docker-registry keyed --from-file=.dockerconfigjson=login.json -o yaml --dry-run=client',
    'create secret docker-registry other --from-file=x=login.json',
    "get secret login -o jsonpath='{.type} {.data}'",
  ],
  'delete -f, when it is gone': ['apply -f shop.yaml', 'delete -f shop.yaml', 'delete -f shop.yaml'],
  'empty and invalid names': [
    'apply -f both',
    ...["''", '.', '..', 'a%', "'a?'", "'a#'", 'a -n ..', 'a -n x/y', "c ''"].map((name) => `delete cm ${name}`),
    "delete '' a",
    "get cm ''",
    "describe cm ''",
    "drain ''",
    'delete -f nameless.yaml',
    'label -f nameless.yaml x=y',
    'diff -f nameless.yaml',
    'get cm a b -o name',
  ],
  'an exported object': ['create -f exported.yaml', 'delete -f exported.yaml', 'apply -f exported.yaml'],
  'diff after create': ['apply -f account.yaml', 'create -f tolerant.yaml', 'diff -f tolerant.yaml'],
  'apply --prune': [
    'apply -f account.yaml',
    'apply -f both',
    'apply -f one --prune',
    'apply -f one --prune --all -l app=web',
    'apply -f one --prune -l app=web --server-side',
    'apply -f one --prune -l app=web --force',
    'apply -f one --prune -l app=web --prune-allowlist=nope',
    'apply -f one --prune -l app=web --prune-allowlist=core/v1/Nope',
    'apply -f one --prune -l app=web --dry-run=client',
    'apply -f one --prune -l app=web --dry-run=server',
    'apply -f one --prune -l app=web --prune-allowlist=core/v1/Secret',
    'apply -f one --prune -l app=web -n default',
    'apply -f both --prune -l app=web -o name',
    'get cm -o name',
    'apply -f one --prune --all --prune-allowlist=core/v1/ConfigMap',
    'get cm -o name',
  ],
  'apply ...-last-applied': [
    'apply -f account.yaml',
    'apply -f both',
    'create -f later.yaml',
    'apply view-last-applied cm/later',
    'apply set-last-applied -f later.yaml',
    'apply set-last-applied -f later.yaml --create-annotation',
    'apply set-last-applied -f later.yaml --dry-run=client',
    'apply view-last-applied -f later.yaml -o json',
    'apply edit-last-applied sa/nope',
    { line: 'apply edit-last-applied cm/a', edits: [['k: "1"', 'k: "5"']] },
    { line: 'apply edit-last-applied cm/a', edits: [] },
    'apply view-last-applied cm/a',
    "get cm a -o jsonpath='{.data}'",
  ],
  edit: [
    'apply -f account.yaml',
    'apply -f both',
    'apply -f shop.yaml',
    { line: 'edit cm a', edits: [['k: "1"', 'k: "2"']] },
    { line: 'edit cm a', edits: [] },
    { line: 'edit cm a b', edits: [['k: "2"', 'k: "3"']] },
    { line: 'edit cm', edits: [['k: "3"', 'k: "4"']] },
    {
      line: 'edit deploy shop',
      edits: [
        ['replicas: 2', 'replicas: -2'],
        ['replicas: -2', 'replicas: 3'],
      ],
    },
    { line: 'edit deploy shop', edits: [['replicas: 3', 'replicas: -3']] },
    { line: 'edit deploy shop', edits: [['replicas: 3', 'replica: 3']] },
    { line: 'edit deploy shop', edits: [['  name: shop', '  name: ship']] },
    { line: 'edit deploy shop -o json', edits: [['"replicas": 3', '"replicas": 4']] },
    "get deploy shop -o jsonpath='{.spec.replicas}'",
  ],
  'a Pod applied twice': [
    'apply -f account.yaml',
    'apply -f tolerant.yaml',
    'apply -f tolerant.yaml',
    'diff -f tolerant.yaml',
    'delete -f tolerant.yaml --now',
  ],
  'a token, a rollout, a taint': [
    'apply -f account.yaml',
    'apply -f shop.yaml',
    'set image deploy/shop c=nginx:1.27 --record',
    "get deploy shop -o jsonpath='{.metadata.annotations.kubernetes\\.io/change-cause}'",
    'scale deploy shop --replicas=3 --record',
    "get deploy shop -o jsonpath='{.metadata.annotations.kubernetes\\.io/change-cause}'",
    'apply -f later.yaml --record',
    'apply -f later.yaml --record=true',
    'get cm later -o yaml',
    `patch cm later --type=json -p '[{"op":"add","path":"/data/x","value":"y"}]' --record`,
    'get cm later -o yaml',
    'annotate deploy/shop kubernetes.io/change-cause=newer --overwrite',
    'rollout pause deploy/shop',
    'rollout pause deploy/shop',
    'rollout restart deploy/shop',
    'rollout resume deploy/shop',
    'set resources deploy/shop --limits=cpu=200m,memory=512Mi',
    'set serviceaccount deploy shop default',
    'set selector svc/nope a=b',
    'autoscale deploy shop --min=2 --max=5 --cpu=80%',
    'delete deploy,hpa shop',
    'delete all --all',
  ],
};

/** Times, versions, names of temporary files and folders differ from run to run. */
const mask = (text: string): string =>
  text
    .replace(/^(W\d+ )[\d:.]+/gm, '$1TIME')
    .replace(/\d{4}-\d\d-\d\d[T ][\d:.]+( \+0000|Z)?/g, 'TIME')
    .replace(/(resourceVersion: )"\d+"|("resourceVersion": )"\d+"/g, '$1$2N')
    .replace(/[\w/.-]*kubectl-edit-\d+/g, 'EDITED')
    .replace(/ \d+s$/gm, ' AGE')
    .replace(/(LIVE|MERGED)-\d+/g, '$1')
    .replace(/^W\d+ TIME +\d+ /gm, 'W ')
    .replace(/(^|uid"?: "?)[0-9a-f-]{36}/g, '$1U');

skipIf(found.missing).describe('step by step the same as the real kubectl', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kubectl-changes-'));
  beforeAll(() => {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    // A mock editor that prints its input and applies the next replacement.
    writeFileSync(
      join(folder, 'editor.mjs'),
      `import { readFileSync, writeFileSync } from 'node:fs';
const name = process.argv.at(-1);
const steps = JSON.parse(readFileSync('edits.json', 'utf8'));
const text = readFileSync(name, 'utf8');
process.stdout.write('[[' + text + ']]');
const [from, to] = steps.shift() ?? ['', ''];
writeFileSync(name, text.replace(from, to));
writeFileSync('edits.json', JSON.stringify(steps));
`,
    );
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test.each(Object.entries(stories))(
    '%s',
    async (_, steps) => {
      const [ours, theirs]: KubectlFixture[] = [await startFixture(), await startFixture()];
      const server = await theirs!.serve();
      for (const [name, text] of Object.entries(files)) ours!.files.set(name, text);
      const seen: [string, unknown][] = [];
      const wanted: [string, unknown][] = [];
      let previous = { ours: '', real: '' };
      for (const step of steps) {
        const { line, edits = [], stdin = '', warning, error } = typeof step === 'string' ? { line: step } : step;
        const input = (side: keyof typeof previous) => stdin.replaceAll('$OUTPUT', () => previous[side]);
        writeFileSync(join(folder, 'edits.json'), JSON.stringify(edits));
        const real = await runReal(binary, server.url, line, folder, input('real'));
        const left = [...edits];
        let opened = '';
        const ran = await ours!.ours(line, {
          stdin: new Blob([input('ours')]).stream(),
          edit: async (text) => {
            opened += `[[${text}]]`;
            const [from, to] = left.shift() ?? ['', ''];
            return text.replace(from, to);
          },
        });
        previous = { ours: ran.out, real: real.out };
        if (warning) {
          expect([ran.code, ran.err], line).toEqual([0, expect.stringContaining(warning)]);
          continue;
        }
        if (error)
          for (const result of [ran, real]) {
            expect(result.err, line).toContain(error);
            result.err = error;
          }
        wanted.push([line, { code: real.code, out: mask(real.out), err: mask(real.err) }]);
        seen.push([line, { code: ran.code, out: mask(opened + ran.out), err: mask(ran.err) }]);
      }
      server.close();
      await Promise.all([ours!.stop(), theirs!.stop()]);
      expect(seen).toEqual(wanted);
    },
    60_000,
  );
});
