// Unusual but valid images, imported and mounted on a real node.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { concat, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import { BlobCache } from '../../image-store/blob-cache.ts';
import { BundledRegistry } from '../../image-store/bundled-registry.ts';
import { chooseImage } from '../../image-store/catalogue.ts';
import { loadImageArchive } from '../../image-store/image-archive.ts';
import { OciLayout, tarOf } from '../../image-store/testing/oci-layout.ts';
import { fetchPublic, noImage } from '../../machine/testing/image.ts';
import { startTestNodes } from '../testing/node.ts';
import { sandboxConfig } from '../testing/pods.ts';

skipIf(noImage).describe('image layers on a v86 node', { timeout: 120_000 }, () => {
  const blobs = createMemoryDisks().open('images');
  let node: Awaited<ReturnType<typeof startTestNodes>>[number];
  let busybox: Uint8Array[];

  beforeAll(async () => {
    [node] = (await startTestNodes(1, undefined, { blobs })) as [typeof node];
    const registry = new BundledRegistry(fetchPublic);
    const wanted = { repository: 'docker.io/library/busybox', tag: 'latest', digest: '' };
    const { layers } = await registry.manifest(
      chooseImage(await registry.manifests(), wanted)?.descriptor.digest ?? '',
    );
    busybox = await Promise.all(layers.map(({ digest }) => registry.blob(digest)));
  }, 180_000);
  afterAll(() => node?.machine.stop());

  /** Runs a script in busybox with these layers on top. The image is also mounted as a volume. */
  async function run(layers: Uint8Array[], script = ''): Promise<string> {
    const layout = new OciLayout();
    await loadImageArchive(await layout.archive([layout.image([...busybox, ...layers])]), 'own', new BlobCache(blobs));
    const { runtime } = node;
    await runtime.pullImage('own');
    const pod = await runtime.runPodSandbox(sandboxConfig('pod'));
    const mounts = [
      { hostPath: '', containerPath: '/volume', readonly: true, image: { reference: 'own', subPath: '' } },
    ];
    const id = await runtime.createContainer(pod, plainContainer('own', ['/bin/sleep', '1000'], { mounts }));
    await runtime.startContainer(id);
    const { stdout, stderr } = await runtime.execSync(id, ['/bin/sh', '-c', script], 60);
    await runtime.removePodSandbox(pod);
    return new TextDecoder().decode(concat([stdout, stderr]));
  }

  test('a repeated layer applies again', async () => {
    const [repeated, empty] = [await tarOf({ a: '1', b: '1', '.wh.c': '' }), await tarOf({})];
    const between = await tarOf({ a: '2', '.wh.b': '', c: '2', d: '2' });
    expect(await run([repeated, empty, between, empty, repeated], 'cat /? /volume/?')).toBe('112112');
  });

  test('127 layers mount in order, and more are rejected', async () => {
    const length = 127 - busybox.length;
    const layers = await Promise.all(Array.from({ length }, (_, i) => tarOf({ [`all/${i}`]: 'x', top: `${i + 1} ` })));
    expect(await run(layers, 'cat /top /volume/top /all/*')).toBe(`${length} ${length} ${'x'.repeat(length)}`);
    await expect(run([...layers, await tarOf({})])).rejects.toThrow('max depth exceeded: the image has 128 layers');
  });

  test.each([
    ['the page', {}],
    ['the guest', { 'opaque/.wh..wh..opq': '' }],
  ])('layers unpacked by %s need no end blocks, but whole files', async (_, files) => {
    const cut = async (name: string, bytes: number) => (await tarOf({ ...files, [name]: name })).slice(0, -bytes);
    const trailing = concat([await tarOf({ ...files, d: 'd' }), toBytes('signature')]);
    const layers = [await cut('a', 512), await cut('b', 1024), await cut('c', 1024 + 511), trailing, new Uint8Array()];
    expect(await run(layers, 'cat /?')).toBe('abcd');
    for (const bytes of [1024 + 511, 1024 + 512 + 100])
      await expect(run([await cut('long', bytes)])).rejects.toThrow('truncated');
  });
});
