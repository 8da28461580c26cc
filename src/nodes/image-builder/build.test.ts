// The builder and the image store without a node. RUN is recorded here, and executed in docker.integration.test.ts.

import { gzipSync } from 'node:zlib';
import { beforeEach, expect, test } from 'vitest';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { fullName } from '../../kubernetes/cri/image-reference.ts';
import type { BuildOptions } from '../dockerd/api.ts';
import { verifyImage } from '../dockerd/archive.ts';
import type { DockerdImages } from '../dockerd/images.ts';
import { fileEntry, packEntries } from '../image-store/file-tree.ts';
import { readImageArchive } from '../image-store/image-archive.ts';
import { ignoreMatcher } from '../image-store/patterns.ts';
import { OciLayout, tarOf } from '../image-store/testing/oci-layout.ts';
import { buildInMemory, emptyImageStore } from './testing/memory-build.ts';

let images: DockerdImages;
beforeEach(() => {
  images = emptyImageStore();
});

async function build(
  instructions: string,
  files: Record<string, string | Uint8Array> = {},
  options: Partial<BuildOptions> = {},
) {
  const dockerfile = `FROM scratch AS first\n${instructions}`;
  const { image, steps, tree } = await buildInMemory({ dockerfile, ...options }, { files, images });
  const commands = steps.map(({ command }) => command.at(-1));
  const names = tree.below('').flatMap(({ header }) => (header.type === 'file' ? header.name : []));
  return { image, commands, tree, names: names.sort().join(' ') };
}

test('.dockerignore is anchored at the root, and its last match decides', () => {
  const paths = ['a.md', 'README.md', 'docs/b.md', 'x/y/z.log', 'out/deep/file'];
  expect(paths.filter(ignoreMatcher(['# a.md', '*.md ', '!README.md', '**/*.log', '/out/']))).toEqual([
    'a.md',
    'x/y/z.log',
    'out/deep/file',
  ]);
});

test.each([
  ['COPY a.txt /b', 'b'],
  ['WORKDIR /x\nWORKDIR y\ncopy *.txt none* .', 'x/y/a.txt'],
  ['COPY ["src", "/my app"]', 'my app/lib/c.js my app/main.js'],
  ['COPY --exclude=lib src /', 'main.js'],
  ['COPY --parents src/./lib/*.js /to', 'to/lib/c.js'],
  ['COPY **/*.js /to/', 'to/main.js'],
  ['COPY --parents **/*.js /', 'src/lib/c.js src/main.js'],
  ['COPY ../../a.txt /../../', 'a.txt'],
  ['ADD root.tgz /\nCOPY a.txt /bin', 'usr/bin/a.txt usr/bin/sh'],
  ['COPY src /s\nFROM unused\nFROM scratch\nCOPY --from=0 /s/lib /', 'c.js'],
  ['ONBUILD COPY a.txt /\nFROM first', 'a.txt'],
])('%j creates %s', async (steps, expected) => {
  const link = { header: { name: 'bin', type: 'symlink' as const, linkname: '/usr/bin', size: 0 } };
  const root = gzipSync(await packEntries([fileEntry('usr/bin/sh', toBytes('x')), link]));
  const files = { 'a.txt': 'a', 'src/main.js': '', 'src/lib/c.js': 'c', 'root.tgz': root };
  expect((await build(steps, files)).names).toBe(expected);
});

test('instructions set the configuration', async () => {
  const dockerfile = `ARG PORT=80
FROM scratch AS base
CMD inherited
FROM base
ENV PATH=/bin EARLY=$PORT \\
  # a comment
  TEXT="a b"
ARG PORT
EXPOSE $PORT 53/UDP
LABEL old style value
ENTRYPOINT ["serve"]
HEALTHCHECK --start-period=1m30s CMD check`;
  expect((await build('', {}, { dockerfile, args: { PORT: '8080' } })).image.document.config).toEqual({
    WorkingDir: '/',
    Env: ['PATH=/bin', 'EARLY=', 'TEXT=a b'],
    ExposedPorts: { '8080/tcp': {}, '53/udp': {} },
    Labels: { old: 'style value' },
    Entrypoint: ['serve'],
    Healthcheck: { Test: ['CMD-SHELL', 'check'], StartPeriod: 90e9 },
  });
});

test('here-documents are scripts, or the input of a command', async () => {
  const { commands } = await build('RUN <<-A\n\tone\n\tA\nRUN cat << "B" > f\n# $x\nB\nRUN echo "<<C" $((1<<2))');
  expect(commands).toEqual(['one\n', 'cat << "B" > f\n# $x\nB', 'echo "<<C" $((1<<2))']);
});

test('a change reruns its step and those after it', async () => {
  const steps = 'RUN one\nCOPY a /\nRUN two\nARG V\nRUN three';
  await build(steps, { a: '1' });
  expect((await build(steps, { a: '1', other: '' })).commands).toEqual([]);
  expect((await build(steps, { a: '2' })).commands).toEqual(['two', 'three']);
  expect((await build(steps, { a: '1' }, { args: { V: '1' } })).commands).toEqual(['three']);
  expect((await build(steps, { a: '1' }, { noCache: true })).commands).toHaveLength(3);
});

test.each([
  ['RNU x', 'line 2: unknown instruction: RNU'],
  ['COPY --form=x a b', 'unknown flag: --form'],
  ['RUN <<END\nx', 'unterminated heredoc'],
  ['COPY missing /', '"/missing": not found'],
  ['COPY --chown=ann bad.tar /', 'unable to find user ann'],
  ['ADD https://downloads.invalid/a /', 'needs the internet'],
  ['ADD bad.tar /', 'leaves the archive'],
  ['ENV A="x', 'matching double-quote'],
  ['ENV A=x$A$A$A$A$A$A$A$A\n'.repeat(12), 'longer than 1 MiB'],
])('an invalid step fails the build (%#)', async (steps, message) => {
  await expect(build(steps, { 'bad.tar': await tarOf({ '../a': '' }) })).rejects.toThrow(message);
});

test('a replaced image stays untagged, and removal frees only unshared blobs', async () => {
  const commit = async (b: string) =>
    images.commit((await build('COPY a /\nCOPY b /', { a: 'a', b })).image, [fullName('app')]);
  const [old, current] = [await commit('1'), await commit('2')];
  expect(await images.pruneCache()).toBe(0);
  await images.remove(await images.get(old), []);
  expect(await images.list()).toMatchObject([{ id: current }]);
  await images.remove(await images.get('app'), [fullName('app')]);
  expect([...(await images.blobs.digests())].filter((key) => key.startsWith('sha256:'))).toEqual([]);
});

test('hostile archives are refused', async () => {
  const withLayer = (layer: Uint8Array, files = {}) => {
    const layout = new OciLayout();
    return layout.archive([layout.image([layer])], files);
  };
  const layer = await tarOf({ a: 'a' });
  const cycle = JSON.stringify({ manifests: [{ digest: 'sha256:a' }, { digest: 'sha256:a' }] });
  const zstdOf4GiB = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0xa0, 255, 255, 255, 255, 1, 0, 0);
  for (const [message, archive] of Object.entries({
    'leaves the archive': await withLayer(await tarOf({ 'a/../../b': '' })),
    'invalid entry name': await withLayer(layer, { '../b': '' }),
    'invalid diffID': await withLayer(gzipSync(layer)),
    'too large': await withLayer(zstdOf4GiB),
    truncated: (await withLayer(layer)).slice(0, 1000),
    cycle: await tarOf({ 'index.json': cycle, 'blobs/sha256/a': cycle }),
  }))
    await expect(readImageArchive(archive, 'x', verifyImage)).rejects.toThrow(message);
});

test('an image remembers the official base whose VOLUME it would inherit', async () => {
  await images.commit((await build('')).image, [fullName('postgres:16'), fullName('alpine')]);
  const labelsFrom = async (base: string) => (await build(`FROM ${base}`)).image.document.config?.Labels;
  expect(await labelsFrom('postgres:16 AS db\nFROM db')).toEqual({ 'dev.drydock.base': 'postgres:16' });
  expect(await labelsFrom('alpine')).toBeUndefined();
});
