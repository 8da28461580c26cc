import { describe, expect, test } from 'vitest';
import { memoryFiles } from '../../base/files/memory-files.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
// Loaded ahead, so that the scripts start before their time limit.
import '../../shell/shell.ts';
import { parseLesson } from '../format/format.ts';
import { readImported } from '../format/imported.ts';
import { planCluster } from '../runner/cluster-plan.ts';
import { matchAssets } from './index-file.ts';
import { requirementsOf } from './requirements.ts';
import { runLimited, type ScriptIo } from './scripts.ts';
import { codeOf, convertText, textOf } from './text.ts';

const read = (details: object, files: Record<string, string> = {}) =>
  readImported({ 'lab/index.json': JSON.stringify({ details }), ...files });

describe('index.json', () => {
  test("accepts Katacoda's field names and shared files, and reports missing ones", () => {
    const { lessons, errors } = read(
      {
        intro: { courseData: '../common.sh', code: './a.sh' },
        steps: [{ verify: '../../etc/passwd' }],
        assets: { host02: [{ file: 'x', target: '~' }] },
      },
      { 'common.sh': 'one', 'lab/a.sh': 'two', 'lab/assets/x': '' },
    );
    expect(lessons[0]?.killercoda).toMatchObject({
      steps: [{ background: { text: 'one' }, foreground: { text: 'two' } }, { verify: undefined }],
      assets: [{ node: 'node01', path: '/root/x' }],
    });
    expect(lessons[0]?.cluster?.nodes).toHaveLength(2);
    expect(errors).toEqual(['lab/index.json:1: ../../etc/passwd was not found']);
  });

  test.each([
    ['host01', '0155dd54335a1a0ce183ba624755812b8a778c842e2704e939e2abb7651e6a6d'],
    ['host02', 'a5377216b09679c54e48524d45fbb26962332e348af067099e66ab137ece8b02'],
  ])('keeps the sandbox that a release without emulation created, with an asset for %s', async (host, digest) => {
    const details = { steps: [{ verify: 'a.sh' }], assets: { [host]: [{ file: 'x', target: '~' }] } };
    const [lesson] = read(details, { 'lab/a.sh': 'true', 'lab/assets/x': '' }).lessons;
    expect(await planCluster(lesson!)).toMatchObject({
      owner: `~lab@sha256:${digest}`,
      config: { addons: ['amd64-emulation'] },
    });
  });

  test('names an invalid field or line', () => {
    expect(read({ steps: [{ text: [] }] }).errors[0]).toContain('details.steps[0].text must be a string');
    expect(readImported({ 'index.json': '{\n"details": {},\n}' }).errors[0]).toContain('index.json:3: invalid JSON');
  });

  test.each([
    ['*.json', ['a.json']],
    ['**/*.json', ['a.json', 'app/b.json']],
    ['app', ['app/b.json']],
    [`${'*a'.repeat(40)}b`, []],
  ])('matches the assets %s', (pattern, names) => {
    expect(matchAssets('', pattern, ['assets/a.json', 'assets/app/b.json', `assets/${'a'.repeat(99)}`])).toEqual(names);
  });
});

test.each([
  ['`ls`{{execute T2}} and `pwd`{{copy}}', ['ls']],
  ['```\nls\n```{{exec}}\n\n```\npwd\n```', ['ls']],
  ['1. Run\n   ```sh\n   ls\n   ``` {{exec}}', ['ls']],
  ['```\nls \\ \n-l\n```{{exec}} ', ['ls \\\n-l']],
  ['<br>\n```plain\nls```{{execute}}', ['ls']],
  ['[App]({{TRAFFIC_HOST2_30080}}/a)', ['curl http://node01:30080/a']],
  [
    '<pre class="file" data-filename="a b" data-target="append">1 &lt; 2</pre>',
    ["cat >> 'a b' <<'END_OF_FILE'\n1 < 2\nEND_OF_FILE"],
  ],
])('finds the commands in %j', (source, commands) => {
  const code = codeOf(textOf({ title: '', line: 1, notes: '', ...convertText(source, 1) }));
  expect(code.filter(({ executes }) => executes).map(({ text }) => text)).toEqual(commands);
});

test('converts quizzes', () => {
  expect(convertText('Before\n>>Port?<<\n=== 80 | 443\n>>Kind?<<\n( ) Job\n(*) Pod\nAfter', 2)).toMatchObject({
    tasks: [{ id: 'quiz-2-1', title: 'Port?', conditions: [{ is: { operator: '=', value: '80 | 443' } }] }],
    blocks: [{ text: 'Before' }, { question: { choices: [{ right: false }, { right: true }] } }, { text: 'After' }],
  });
});

test('lists missing commands and images', () => {
  const script =
    'f() { sudo -E apt update; }\nf\nv="$(git log | cat)"\ncat https://example.com/a https://k8s.io/b http://httpbin.org/get http://web.prod https://shop.example.com <<E\nimage: acme/a:1\nimage: nginx\nE';
  const [lesson] = read({ intro: { background: 'a.sh' } }, { 'lab/a.sh': script }).lessons;
  expect(
    requirementsOf(lesson!, {
      hasCommand: (name) => ['cat', 'git'].includes(name),
      hasImage: (name) => name === 'nginx',
    }),
  ).toEqual({
    missingCommands: ['apt', 'git'],
    missingImages: ['acme/a:1'],
    hosts: ['k8s.io'],
    blockedHosts: ['example.com', 'httpbin.org'],
    installers: [],
  });
});

test('lists the installers that are replaced, and not their hosts', () => {
  const script = `curl -L https://istio.io/downloadIstio | sh -
URL="https://raw.githubusercontent.com/metallb/metallb/$VERSION/config/manifests/metallb-native.yaml"
# kubectl apply -f https://github.com/kubernetes-sigs/metrics-server/releases/latest/download/components.yaml
helm repo add net https://helm.cilium.io/
helm install -n kube-system cni net/cilium`;
  const [lesson] = read({ intro: { background: 'a.sh' } }, { 'lab/a.sh': script }).lessons;
  expect(requirementsOf(lesson!, { hasCommand: () => true, hasImage: undefined })).toMatchObject({
    hosts: [],
    blockedHosts: [],
    installers: [/^The Istio release: /, /^MetalLB: /, /^Cilium: .*no equivalent/].map((each) =>
      expect.stringMatching(each),
    ),
  });
});

test.each([
  'while :; do :; done',
  'while :; do echo more; done',
  "trap 'while :; do :; done' EXIT INT; exit",
  'while :; do :; done & wait',
  'f() { f; }; f & sleep 1000',
])('the time limit ends %s', async (script) => {
  const timers = new Set<unknown>();
  const after = (milliseconds: number, callback: () => void) => {
    const timer: unknown = setTimeout(() => timers.delete(timer) && callback(), milliseconds);
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const io: ScriptIo = {
    fetch: () => Promise.reject(new Error('no cluster')),
    files: memoryFiles(),
    config: createKubeconfig(),
    clock: { now: () => 1, after },
    loginNode: undefined,
  };
  expect((await runLimited(script, io, 0.1)).problem).toBe('was stopped at its time limit of 0.1 s');
  await expect.poll(() => timers.size, { timeout: 30_000 }).toBe(0);
});

test('front matter chooses a cluster', () => {
  const clusterOf = (line: string) => parseLesson(`---\ntitle: a\nsummary: b\nminutes: 1\n${line}\n---\n## c`).cluster;
  expect(clusterOf('')).toBeUndefined();
  expect(clusterOf('cluster: kubeadm-ha')).toMatchObject({ kubeadm: { taint: true }, controlPlane: { etcd: 3 } });
  expect(clusterOf('images: {acme/shop: nginx}')?.imageMap).toEqual({ 'acme/shop': 'nginx' });
  expect(() => clusterOf('cluster: kind')).toThrow('lesson.md:5: unknown cluster "kind"');
  expect(() => clusterOf('images: [nginx]')).toThrow('images must map');
});
