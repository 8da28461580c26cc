import { chmodSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { needsPosix } from '../../base/lib/testing/posix.ts';
import { inputsOf } from '../../nodes/image-builder/inputs.ts';
import { partBytes } from '../../nodes/image-store/blob-parts.ts';
import { OciLayout, tarOf } from '../../nodes/image-store/testing/oci-layout.ts';
import { readContext } from './images/context.ts';
import { readImageSources } from './images/sources.ts';
import { Problems } from './problems.ts';
import { maxFileBytes, sizeOf } from './site-files.ts';
import { imageWorkspace } from './testing/images.ts';
import { writeFiles } from './testing/workspace.ts';

/** Each image has a file with its name. */
async function archiveOf(names: string[], architecture = '386') {
  const layout = new OciLayout();
  const images = names.map(async (name) => ({
    ...layout.image([await tarOf({ name })], architecture),
    annotations: { 'io.containerd.image.name': name },
  }));
  return layout.archive(await Promise.all(images));
}

test('an archive is published under exactly its name, and imported again only if the cache is damaged', async () => {
  const { course, publish, printed } = imageWorkspace();
  writeFiles(course, { 'one.tgz': gzipSync(await archiveOf(['a:1'])), 'two.tar': await archiveOf(['a:1', 'b:1']) });
  const images = { 'k8s.gcr.io/web': 'one.tgz', 'b:1': 'two.tar' };
  const { files, read } = await publish(images);
  expect(String(await read('k8s.gcr.io/web:latest', 'name'))).toBe('a:1');
  expect(String(await read('b:1', 'name'))).toBe('b:1');
  await expect(read('b', 'name')).rejects.toThrow('b has no tag "latest"; available versions: 1');
  expect([(await publish(images)).files, printed]).toEqual([files, []]);
  for (const source of files.values()) if ('file' in source) writeFileSync(source.file, '{"layers":[]}');
  expect(String(await (await publish(images)).read('b:1', 'name'))).toBe('b:1');
});

test('a large layer is stored in parts, which a node joins and verifies', async () => {
  const { course, publish } = imageWorkspace();
  const data = Buffer.alloc(maxFileBytes, 'pattern');
  const tar = await tarOf({ data });
  const layout = new OciLayout();
  const config = layout.add({ architecture: '386', rootfs: { diff_ids: [new OciLayout().add(tar).digest] } });
  const manifest = layout.add({ config, layers: [layout.add(gzipSync(tar, { level: 0 }))] });
  writeFiles(course, { 'large.tar': await layout.archive([manifest]) });
  const { files, read } = await publish({ large: 'large.tar' });
  expect(Math.max(...[...files.values()].map(sizeOf))).toBe(partBytes);
  expect((await read('large', 'data')).equals(data)).toBe(true);
  for (const path of files.keys()) if (path.endsWith('.1')) files.set(path, new Uint8Array(1));
  await expect(read('large', 'data')).rejects.toThrow('unexpected digest');
});

test('an amd64 archive gets a warning, also from the cache', async () => {
  const { course, publish, printed } = imageWorkspace();
  writeFiles(course, { 'a.tar': await archiveOf(['a:1'], 'amd64') });
  await publish({ a: 'a.tar' });
  const { warnings } = await publish({ a: 'a.tar' });
  expect(printed).toEqual([]);
  expect(warnings).toEqual([expect.stringMatching(/^k8s.course.yaml:1: image a: .*amd64-emulation.*minutes/)]);
});

test.each<[Record<string, string>, string]>([
  [{ c: 'arm.tar' }, 'is built for linux/arm64'],
  [{ c: 'two.tar' }, 'several images (a:1, b:1)'],
  [{ c: 'course.yaml' }, 'not a tar archive'],
  [{ c: '.' }, 'there is no Dockerfile'],
  [{ c: 'a/Dockerfile' }, "name the Dockerfile's folder"],
  [{ a: 'a', b: 'b' }, 'circular dependency: a -> b -> a'],
  [{ a: 'a', 'library/a:latest': 'a' }, 'course.yaml:2: image library/a:latest: it is the same name as a'],
  [{ 'drydock.dev/pip': 'a' }, 'reserved'],
])('refuses %j', async (images, message) => {
  const { course, publish } = imageWorkspace();
  writeFiles(course, {
    'arm.tar': await archiveOf(['a:1'], 'arm64'),
    'two.tar': await archiveOf(['a:1', 'b:1']),
    'a/Dockerfile': 'FROM b',
    'b/Dockerfile': 'FROM a',
  });
  await expect(publish(images)).rejects.toThrow(message);
});

test.each([{ python: ['-r list.txt'] }, { python: ['a@1'] }, { npm: ['user/repo'] }])('refuses %j', (packages) =>
  expect(imageWorkspace().publish({}, packages)).rejects.toThrow('course.yaml:9: invalid package'),
);

test('finds the images that a Dockerfile depends on', () => {
  const dockerfile = `ARG TAG=1
    FROM base:$TAG AS base
    FROM base
    COPY --from=0 a a
    COPY --from=data a a
    RUN --mount=from=tools,target=/t true`;
  expect(inputsOf(dockerfile).images).toEqual(['base:1', 'data', 'tools']);
});

test.each<[string, string[]]>([
  ['COPY . .', ['2: this copies .env,', '2: this copies tls/a.pem,']],
  ['ADD .e* /', ['2: this copies .env,']],
  ['ENV DIR=tls\nCOPY $DIR /', ['3: this copies tls/a.pem,']],
  ['COPY . .\nCOPY ["./.env", "tls/a.pem", "/"]', []],
  ['COPY --exclude=*.pem tls index.js none* /', []],
  ['COPY indx.js .env.local /', ['2: cannot copy indx.js', '2: cannot copy .env.local']],
  ['COPY unused /\nFROM node\nCOPY --from=nginx /etc /\nCOPY <<EOF /a\nEOF', []],
  ['CPY . .', ['2: dockerfile parse error']],
])('checks %j without a build', async (instructions, errors) => {
  const { course, options } = imageWorkspace();
  writeFiles(join(course, 'web'), {
    ...Object.fromEntries(['.env', '.env.local', '.env.example', '.git/config', 'index.js'].map((name) => [name, 'a'])),
    Dockerfile: `FROM node\n${instructions}`,
    '.dockerignore': '.env.local',
    'tls/a.pem': '-----BEGIN PRIVATE KEY-----\nAAAA',
    'tls/b.pem': '-----BEGIN CERTIFICATE-----\nAAAA',
  });
  const problems = new Problems('k8s');
  const images = [{ name: 'web', path: 'web', line: 1 }];
  await readImageSources({ ...options, folder: course, images, packages: { python: [], npm: [], apt: [] }, problems });
  expect(problems.errors).toEqual(
    errors.map((each) => expect.stringContaining(`${join('k8s/web/Dockerfile')}:${each}`)),
  );
});

needsPosix('symlinks').test('a build context follows .dockerignore, and stays inside the course', () => {
  const { root, course } = imageWorkspace();
  writeFiles(root, { private: 'private' });
  writeFiles(course, {
    'shared/a': 'shared',
    'web/Dockerfile': '\ufeffFROM scratch\r\n',
    'web/.dockerignore': '*ocker*\r\nvenv\r\n!venv/kept\r\n',
    'web/.git/config': '',
    'web/venv/kept': 'kept',
    'web/run.sh': '#!/bin/sh\r\ntrue\r\n',
  });
  chmodSync(join(course, 'web/venv/kept'), 0o700);
  symlinkSync(join(root, 'private'), join(course, 'web/venv/python'));
  symlinkSync('../shared', join(course, 'web/lib'));
  symlinkSync('run.sh', join(course, 'web/start'));
  const { dockerfile, entries } = readContext(course, 'web');
  expect(dockerfile).toBe('FROM scratch\n');
  expect(entries.map(({ header, data }) => [header.name, header.mode, header.linkname ?? data?.toString()])).toEqual([
    ['lib', 0o755, undefined],
    ['lib/a', 0o644, 'shared'],
    ['run.sh', 0o644, '#!/bin/sh\r\ntrue\r\n'],
    ['start', 0o777, 'run.sh'],
    ['venv/kept', 0o755, 'kept'],
  ]);
  symlinkSync(join(root, 'private'), join(course, 'shared/b'));
  expect(() => readContext(course, 'web')).toThrow('outside the course folder');
});
