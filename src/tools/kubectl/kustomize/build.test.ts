// Remote bases and deliberate differences. test/conformance/kubectl/kustomize-parity.test.ts covers the rest.

import { expect, test, vi } from 'vitest';
import { memoryFiles } from '../../../base/files/memory-files.ts';
import { hintOf } from '../cli/errors.ts';
import type { KubectlIo } from '../io.ts';
import { buildKustomization } from './build.ts';

const pod =
  'apiVersion: v1\nkind: Pod\nmetadata: {name: web, namespace: shop}\nspec: {containers: [{name: a, image: nginx}]}';
const raw = 'https://raw.githubusercontent.com/example/shop/release/v1/';
const repository: Record<string, string> = {
  'base/kustomization.yml': 'resources: [pod.yaml]',
  'base/pod.yaml': pod,
  'prod/kustomization.yaml': 'resources: [../base]\nnamePrefix: prod-',
  'absolute/kustomization.yaml': 'secretGenerator: [{name: a, files: [/home/you/pod.yaml]}]',
  'above/kustomization.yaml': 'resources: [../../pod.yaml]',
  'loop/kustomization.yaml': 'resources: ["github.com/example/shop/loop?ref=release/v1"]',
};
const remote = (path: string) => `https://github.com/example/shop/${path}?ref=release/v1`;

async function web(url: string) {
  if (!url.startsWith('https://raw.githubusercontent.com/')) throw new Error(`${new URL(url).host} is blocked`);
  const body = repository[url.replace(raw, '')];
  return new Response(body, { status: body ? 200 : url.includes('limited') ? 429 : 404 });
}

function ioWith(kustomization: string) {
  const files = memoryFiles({ 'app/kustomization.yaml': kustomization, 'app/pod.yaml': pod, 'pod.yaml': pod });
  return { files, web, stderr: vi.fn() } as unknown as KubectlIo;
}

test.each([
  remote('prod'),
  remote('/prod/'),
  'github.com/example/shop/prod?version=release/v1',
  'git@github.com:example/shop.git//prod?timeout=9&ref=release%2Fv1',
])('builds %s directly and as a base', async (url) => {
  const io = ioWith(`resources: ["${url}", "${raw}base/pod.yaml"]`);
  const names = async (target: string) => (await buildKustomization(io, target)).map(({ metadata }) => metadata.name);
  expect(await names(url)).toEqual(['prod-web']);
  expect(await names('app')).toEqual(['prod-web', 'web']);
});

test.each([
  [remote('absolute'), 'outside the repository'],
  [remote('above'), 'outside the repository'],
  [remote('loop'), 'cycle detected'],
  [remote('limited'), "GitHub's rate limit"],
  [remote('tree/main/base'), 'PATH?ref=BRANCH'],
  ['ssh://git.example/a/b', 'public repositories on github.com'],
  ['https://blocked.example/a.yaml', 'blocked.example is blocked'],
])('refuses the base %s', (url, message) =>
  expect(buildKustomization(ioWith(`resources: ["${url}"]`), 'app')).rejects.toThrow(message),
);

test('refuses a file above a kustomization in the parent directory', async () => {
  const files = memoryFiles({ '/home/kustomization.yaml': 'resources: [../pod.yaml]', '/pod.yaml': pod });
  await expect(buildKustomization({ ...ioWith(''), files }, '..')).rejects.toThrow("is not in or below '..'");
});

test.each([
  ['resources:\n\u00a0\u00a0- pod.yaml\n', 'line 2: found a no-break space'],
  ['resources:\n\t- pod.yaml\n', 'begins with a tab'],
  ['```yaml\nresources: []\n```', 'Markdown code fence'],
  ['transformers: [pod.yaml]', 'v1 Pod is not supported in `transformers`'],
  ['openapi: {path: a.json}', '`openapi` is not supported'],
])('refuses %j', (text, message) => expect(buildKustomization(ioWith(text), 'app')).rejects.toThrow(message));

test.each([
  ['resources: [pod.yaml]\nimages: [{name: nginx, newTag: a}, {name: nginx, tagSuffix: -b}]', 'twice', '"nginx:a-b"'],
  [
    'resources: [pod.yaml]\npatches: [{target: {}, patch: "[{op: add, path: /a, value: 9007199254740993}]"}]',
    'web.shop: integers above 2^53 are rounded',
    '9007199254740992',
  ],
  [
    'resources: [pod.yaml]\npatches: [{target: {}, patch: "{kind: Pod, metadata: {name: a, annotations: {a: null, b: c}}}"}]',
    'omit the target',
    '"annotations":{"b":"c"}',
  ],
  [
    'resources: [pod.yaml]\npatches: [{target: {}, patch: "{kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, image: b, $patch: replace}]}}"}]',
    'ignores the patch',
    '"image":"b"',
  ],
])('warns about %j', async (text, warning, result) => {
  const io = ioWith(text);
  expect(JSON.stringify(await buildKustomization(io, 'app'))).toContain(result);
  expect(io.stderr).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(warning));
});

test.each([
  ['resources: [../pod.yaml]', 'LoadRestrictionsNone'],
  ['images: [{name: nginx, newTag: 1.25}]', 'images.newTag in quotes'],
  ['configMapGenerator: [{name: a, files: [.]}]', 'List each file'],
  ['resources: [pod.yaml]\npatches: [{patch: "{apiVersion: v1, kind: Pod, metadata: {name: web}}"}]', 'namespace shop'],
])('refuses %j with a hint', async (text, hint) => {
  expect(await buildKustomization(ioWith(text), 'app').catch(hintOf)).toContain(hint);
});

test('LoadRestrictionsNone allows files outside the root', async () => {
  const io = ioWith('resources: [../pod.yaml]');
  expect(await buildKustomization(io, 'app', { rootOnly: false })).toHaveLength(1);
  expect(io.stderr).not.toHaveBeenCalled();
});

test.each([
  ['pod.yaml', pod],
  ['kustomization.yaml', 'resources: [pod.yaml]'],
])('%s is read as UTF-16, and refused in a code page', async (name, content) => {
  const text = `# café au lait\r\n${content}`;
  const build = (bytes: Uint8Array) => {
    const files = memoryFiles({ 'kustomization.yaml': 'resources: [pod.yaml]', 'pod.yaml': pod, [name]: bytes });
    return buildKustomization({ ...ioWith(''), files }, '.');
  };
  expect(await build(Buffer.from(`\ufeff${text}`, 'utf16le'))).toMatchObject([{ kind: 'Pod' }]);
  await expect(build(Buffer.from(text, 'latin1'))).rejects.toThrow(`${name}: invalid UTF-8 octet`);
});
