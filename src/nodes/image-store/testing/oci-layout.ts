// Builds OCI images in memory, to be served as a registry or packed as an archive.

import { createHash } from 'node:crypto';
import { packTar } from 'modern-tar';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';

type Bytes = Uint8Array<ArrayBuffer>;

export const tarOf = (files: Record<string, string | Uint8Array>, mode = 0o644) =>
  packTar(
    Object.entries(files).map(([name, body]) => ({ header: { name, mode, size: toBytes(body).length }, body })),
  ) as Promise<Bytes>;

export class OciLayout {
  readonly blobs = new Map<string, Bytes>();

  /** Adds bytes, or any other value as JSON, and returns the descriptor. */
  add(content: object) {
    const bytes = (content instanceof Uint8Array ? content : toBytes(JSON.stringify(content))) as Bytes;
    const digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
    this.blobs.set(digest, bytes);
    return { mediaType: 'application/octet-stream', digest, size: bytes.length };
  }

  /** Returns the image's entry for an index, with its manifest. */
  image(contents: Uint8Array[], architecture = '386', os = 'linux') {
    const layers = contents.map((content) => this.add(content));
    const config = this.add({ architecture, os, rootfs: { diff_ids: layers.map(({ digest }) => digest) } });
    return { ...this.add({ config, layers }), platform: { architecture, os }, config, layers };
  }

  /** An archive with these entries in its index.json. */
  archive(manifests: object[] | null, files: Record<string, string> = {}): Promise<Bytes> {
    const blobs = [...this.blobs].map(([digest, bytes]) => [`blobs/${digest.replace(':', '/')}`, bytes]);
    return tarOf({ ...Object.fromEntries(blobs), 'index.json': JSON.stringify({ manifests }), ...files });
  }
}
