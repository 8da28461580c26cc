// An image archive for tests, and dropping it on the page.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { packTar, type TarEntry } from 'modern-tar';
import { unpackBytes } from '../../src/nodes/image-store/decompress.ts';

const images = join(import.meta.dirname, '..', '..', 'public', 'images');
const json = (path: string) => JSON.parse(readFileSync(join(images, path), 'utf8'));
const blob = (digest: string) => join('blobs', digest.replace(':', '/'));

/** A `docker save` archive: the bundled busybox plus a layer with a user's program. */
export async function savedImage(architecture: string): Promise<Buffer> {
  const busybox = json('index.json').manifests.find((manifest: { annotations: Record<string, string> }) =>
    manifest.annotations['org.opencontainers.image.base.name']?.endsWith('/busybox'),
  );
  const file = (name: string, body: string | Uint8Array<ArrayBuffer>, mode = 0o644): TarEntry => ({
    header: { name, size: body.length, mode },
    body,
  });
  const { layers } = json(blob(busybox.digest));
  const below: TarEntry[] = [];
  for (const [i, { digest }] of layers.entries())
    below.push(file(`${i}/layer.tar`, await unpackBytes(new Uint8Array(readFileSync(join(images, blob(digest)))))));
  const own = await packTar([file('greet', '#!/bin/sh\necho "ahoy from $SHIP"\n', 0o755)]);
  const config = {
    architecture,
    os: 'linux',
    config: { Entrypoint: ['/greet'], Env: ['PATH=/bin', 'SHIP=the Argo'] },
    rootfs: { type: 'layers', diff_ids: [...below.keys(), 'own'].map((i) => `sha256:${i}`) },
  };
  const Layers = [...below.map(({ header }) => header.name), 'own/layer.tar'];
  const entries = [
    ...below,
    file('own/layer.tar', new Uint8Array(own)),
    file('config.json', JSON.stringify(config)),
    file('manifest.json', JSON.stringify([{ Config: 'config.json', RepoTags: ['argo:1'], Layers }])),
  ];
  return Buffer.from(await packTar(entries));
}

export const drop = (page: Page, name: string, content: Buffer) =>
  page.evaluate(
    ([called, base64]) => {
      const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([bytes], called));
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    },
    [name, content.toString('base64')] as const,
  );
