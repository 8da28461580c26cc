import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { OciLayout } from '../../nodes/image-store/testing/oci-layout.ts';
import { loadImage } from './load-image.ts';

test('a file of 20 GB is refused unread', async () => {
  await expect(loadImage({ name: 'shop.tar', size: 20e9 } as File)).rejects.toThrow(
    'it has 20000 MB: the image size limit is 1074 MB',
  );
});

test.each([
  ['nginx:1', '386', /nodes\. Use it with image: nginx:1$/],
  ['shop:1', 'amd64', /while the add-on amd64-emulation is enabled\. Use it with image: shop:1$/],
  ['nginx:1', 'amd64', /enabled\. Pods that use nginx:1 run the bundled .* docker tag nginx:1 nginx:imported$/],
])('tells how to use %s for %s', async (name, architecture, notice) => {
  const nginx = { 'org.opencontainers.image.base.name': 'docker.io/library/nginx', 'dev.drydock.tags': '1' };
  const fetchIndex = async () => Response.json({ manifests: [{ annotations: nginx }] });
  const layout = new OciLayout();
  const image = { ...layout.image([], architecture), annotations: { 'io.containerd.image.name': name } };
  const file = new File([await layout.archive([image])], 'image.tar');
  expect(await loadImage(file, (disk) => createMemoryDisks().open(disk), fetchIndex)).toMatch(notice);
});
