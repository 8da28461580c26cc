import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { manyDocuments } from '../../kubernetes/api/serializer/testing/alias-bombs.ts';
import { exportTo } from '../export.ts';
import { courseOfPage } from './page-files.ts';
import { readCourse } from './read.ts';
import { workspace, writeFiles } from './testing/workspace.ts';

const object = (kind: string, name: string, rest = '', apiVersion = 'v1') =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}}\n${rest}`;
const storageClass = (provisioner: string) =>
  object('StorageClass', 'fast', `provisioner: ${provisioner}\n`, 'storage.k8s.io/v1');

function setUp(files: Record<string, string>, yaml = 'manifests: [./cluster]') {
  const { root, course, site, options, printed } = workspace();
  writeFiles(course, { 'course.yaml': `title: C\n${yaml}\n`, ...files });
  const relative = (message: string) => message.replaceAll(join(course, '/'), '').replaceAll('\\', '/');
  const target = join(root, 'site');
  const readSite = (path: string) => readFileSync(join(target, path), 'utf8');
  return {
    course,
    printed,
    errors: () => readCourse(course, site).errors.map(relative),
    warnings: () => printed.filter((line) => line.startsWith('Warning')).map(relative),
    async publish() {
      await exportTo(target, { ...options, course, prune: false });
      return JSON.parse(readSite(courseOfPage(readSite('index.html'))!.path));
    },
  };
}

test('publishes the objects of files and folders in the order of their dependencies', async () => {
  const list = {
    apiVersion: 'v1',
    kind: 'List',
    items: [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 's' } }],
  };
  const { publish, warnings } = setUp(
    {
      'cluster/a.yaml': `# Week 1\n---\n${object('ConfigMap', 'c')}---\n---\n${storageClass('disk.csi.drydock.dev')}---\n`,
      'cluster/more/list.json': JSON.stringify(list),
      'cluster/notes.txt': 'PRIVATE',
      'campus.yml': object('Namespace', 'campus').replaceAll('\n', '\r\n'),
    },
    'manifests: [./cluster, ./campus.yml]\nimageMap: {acme/shop: "nginx:1.27"}',
  );
  expect(await publish()).toMatchObject({
    imageMap: { 'acme/shop': 'nginx:1.27' },
    objects: [
      { file: 'campus.yml', line: 1, object: { kind: 'Namespace' } },
      { file: 'cluster/a.yaml', line: 8, object: { kind: 'StorageClass' } },
      { file: 'cluster/more/list.json', line: 1, object: { kind: 'Secret' } },
      { file: 'cluster/a.yaml', line: 3, object: { kind: 'ConfigMap' } },
    ],
  });
  expect(warnings()).toEqual([]);
});

const valid = `${object('ConfigMap', 'a')}---\n`;

test.each([
  [`${valid}kind: [Pod\n`, /^cluster\/a.yaml:\d: invalid YAML: /],
  [
    `${valid}services: {web: {image: nginx}}\n---\n${object('Secret', 'b')}`,
    /^cluster\/a.yaml:5: not a Kubernetes object/,
  ],
  [manyDocuments, /^cluster\/a.yaml:1: invalid YAML: document contains excessive aliasing/],
  [`${valid}just text`, /^cluster\/a.yaml:5: not a Kubernetes object/],
  [
    `${valid}apiVersion: v1\nkind: Pod\nmetadata: {generateName: a-}`,
    /^cluster\/a.yaml:5: the Pod needs a metadata.name/,
  ],
  [`${valid}${object('ConfigMap', 'a, namespace: default')}`, /:5: duplicate ConfigMap a: .* cluster\/a.yaml:1$/],
  ['apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization', /:1: a Kustomization cannot be applied/],
  [Array.from({ length: 201 }, (_, i) => object('Secret', `s${i}`)).join('---\n'), /:801: .* at most 200 objects/],
  [`# ${'x'.repeat(500_000)}`, /:1: the file is larger than 500 kB/],
])('refuses an invalid manifest: %#', (text, message) => {
  expect(setUp({ 'cluster/a.yaml': text }).errors()).toEqual([expect.stringMatching(message)]);
});

test.each([
  ['manifests: [./missing]', 'missing does not exist'],
  ['manifests: [./notes]', 'notes has no .yaml, .yml or .json files'],
  ['manifests: [./notes/a.txt]', 'notes/a.txt is not a .yaml, .yml or .json file'],
  ['manifests: [../a.yaml]', "../a.yaml is outside the course's folder"],
  ['manifests: ./a.yaml', 'manifests must be a list'],
  ['manifests: [./a.yaml]\ncluster: kubeadm-bare', 'manifests cannot be applied to the cluster kubeadm-bare'],
  ['imageMap: [nginx]', 'imageMap must be a map'],
  ['imageMap: {Shop: nginx}', 'invalid image name "Shop"'],
  ['imageMap: {shop: ./images/shop}', 'invalid image name "./images/shop"'],
  ['imageMap: {shop: }', 'the replacement of shop is missing'],
  [`imageMap: {${Array.from({ length: 101 }, (_, i) => `a${i}: nginx`)}}`, 'imageMap must have at most 100 entries'],
])('refuses an invalid entry in course.yaml: %#', (yaml, message) => {
  const { errors } = setUp({ 'notes/a.txt': '', 'a.yaml': valid }, yaml);
  expect(errors()).toEqual([expect.stringContaining(`course.yaml:2: ${message}`)]);
});

test('an unknown field stops the export', async () => {
  const { publish } = setUp({ 'cluster/a.yaml': object('ConfigMap', 'a', 'dtaa: {}') });
  await expect(publish()).rejects.toThrow(/a\.yaml:4: .*dtaa/);
});

test.each([
  ['Storageclass', 'storage.k8s.io/v1', /a\.yaml:2: Kinds are case-sensitive/],
  ['Ingress', 'extensions/v1beta1', /a\.yaml:1: Kubernetes 1.22 removed Ingress/],
])('the kind %s in %s stops the export', async (kind, apiVersion, message) => {
  const { publish } = setUp({ 'cluster/a.yaml': object(kind, 'a', '', apiVersion) });
  await expect(publish()).rejects.toThrow(message);
});

test("a CRD of the course may reuse a built-in kind's name", async () => {
  const spec = 'spec: {group: lab.k8s.io, scope: Cluster, names: {kind: Role, plural: roles}, versions: []}\n';
  const crd = object('CustomResourceDefinition', 'roles.lab.k8s.io', spec, 'apiextensions.k8s.io/v1');
  const { publish } = setUp({ 'cluster/a.yaml': `${crd}---\n${object('Role', 'a', '', 'lab.k8s.io/v1')}` });
  expect((await publish()).objects).toHaveLength(2);
});

test('warns of classes that nothing serves', async () => {
  const ingressClass = object('IngressClass', 'web', 'spec: {controller: example.edu/proxy}', 'networking.k8s.io/v1');
  const { publish, warnings } = setUp({ 'cluster/a.yaml': `${storageClass('ebs.csi.aws.com')}---\n${ingressClass}` });
  await publish();
  expect(warnings()).toEqual([
    expect.stringMatching(/cluster\/a.yaml:1: the cluster has no provisioner ebs.csi.aws.com.*disk.csi.drydock.dev$/),
    expect.stringMatching(/cluster\/a.yaml:6: the cluster has no controller example.edu\/proxy.*ingress-nginx$/),
  ]);
});

test('an export warns of the changes that existing sandboxes do not get', async () => {
  const version = (...documents: string[]) => ({ 'cluster/a.yaml': documents.join('---\n') });
  const same = object('Secret', 'same');
  const { course, publish, warnings } = setUp(version(same, object('Secret', 'gone'), object('ConfigMap', 'a')));
  await publish();
  writeFiles(course, version(object('ConfigMap', 'a', 'data: {a: b}\n'), same, object('Secret', 'added')));
  await publish();
  expect(warnings()).toEqual([
    expect.stringContaining('course.yaml:1: the published Secret gone was removed'),
    expect.stringContaining('cluster/a.yaml:1: ConfigMap a changed'),
  ]);
});

test("publishes a Docker project's .dockerignore and .env.example, but not its .env", async () => {
  const names = ['.env', 'app/.dockerignore', 'app/.env.example'];
  const { publish, warnings } = setUp(Object.fromEntries(names.map((name) => [`labs/${name}`, ''])), 'files: ./labs');
  expect(Object.keys((await publish()).files)).toEqual(names.slice(1));
  expect(warnings()).toEqual([expect.stringContaining('labs/.env:1: not published')]);
});

test('a link or a folder with the name of such a dotfile is left out', async () => {
  const files = {
    'labs/.env': 'TOKEN=private',
    'labs/app/.env.example/token': 'private',
    'labs/a.txt': '',
    '../ignore': '',
  };
  const { course, publish, warnings } = setUp(files, 'files: ./labs');
  symlinkSync('.env', join(course, 'labs/.env.example'));
  symlinkSync('../../ignore', join(course, 'labs/.dockerignore'));
  expect(Object.keys((await publish()).files)).toEqual(['a.txt']);
  expect(warnings()).toHaveLength(4);
});

test('the export of a course with solutions says that its manifests are public', async () => {
  const yaml = 'manifests: [./cluster]\nexams: [ckad]';
  const { publish, printed } = setUp({ 'cluster/a.yaml': object('Secret', 'token') }, yaml);
  await publish();
  expect(printed).toContainEqual(expect.stringMatching(/^Anyone .*solutions.*manifests, including Secrets/));
});
