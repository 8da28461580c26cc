// Pulls through the local server from Debian's docker-registry, populated by skopeo. Uses only loopback.

import { execFile, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { freePort } from '../../../base/lib/testing/free-port.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { type Descriptor, digestOf } from '../../../nodes/image-store/bundled-registry.ts';
import { unpackBytes } from '../../../nodes/image-store/decompress.ts';
import { outboundFetchVia } from '../../../nodes/image-store/outbound-fetch.ts';
import { RegistryClient } from '../../../nodes/image-store/registry-client.ts';
import { openSite } from '../site/site.ts';

const run = promisify(execFile);
const hasPrograms = existsSync('/usr/bin/docker-registry') && existsSync('/usr/bin/skopeo');

/** An OCI layout with one image for each architecture. */
async function writeLayout(folder: string, architectures: string[]): Promise<void> {
  const blobs = join(folder, 'blobs', 'sha256');
  await run('mkdir', ['-p', blobs]);
  const write = async (value: unknown, mediaType: string): Promise<Descriptor> => {
    const bytes = new TextEncoder().encode(typeof value === 'string' ? value : JSON.stringify(value));
    const digest = await digestOf(bytes);
    writeFileSync(join(blobs, digest.slice(7)), bytes);
    return { mediaType, digest, size: bytes.length };
  };
  const type = 'application/vnd.oci.image';
  const manifests: object[] = [];
  for (const architecture of architectures) {
    const layer = await write(`a layer for ${architecture}`, `${type}.layer.v1.tar`);
    const config = await write(
      { architecture, os: 'linux', rootfs: { type: 'layers', diff_ids: [layer.digest] } },
      `${type}.config.v1+json`,
    );
    const manifest = { schemaVersion: 2, mediaType: `${type}.manifest.v1+json`, config, layers: [layer] };
    manifests.push({ ...(await write(manifest, manifest.mediaType)), platform: { architecture, os: 'linux' } });
  }
  const index = await write(
    { schemaVersion: 2, mediaType: `${type}.index.v1+json`, manifests },
    `${type}.index.v1+json`,
  );
  const named = { ...index, annotations: { 'org.opencontainers.image.ref.name': 'shop' } };
  writeFileSync(join(folder, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests: [named] }));
  writeFileSync(join(folder, 'oci-layout'), '{"imageLayoutVersion":"1.0.0"}');
}

skipIf(!hasPrograms && 'docker-registry or skopeo is not installed').test(
  'a real registry: the build for 386 comes through the local server, also as a mirror, and without one',
  { timeout: 60_000 },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'drydock-registry-'));
    const port = await freePort();
    const host = `127.0.0.1:${port}`;
    const config = join(folder, 'config.yml');
    writeFileSync(
      config,
      `version: 0.1\nlog: { level: error }\nstorage: { filesystem: { rootdirectory: ${folder}/storage } }\nhttp: { addr: "${host}" }\n`,
    );
    const registry = spawn('docker-registry', ['serve', config], { stdio: 'ignore' });
    const mirrors = [{ registry: 'docker.io', url: `http://${host}` }];
    const site = await openSite({ directory: folder, port: 0, outside: { allow: [host], offline: true, mirrors } });
    const withoutServer = await openSite({ directory: folder, port: 0, routes: [] });
    try {
      const upload = async (name: string, architectures: string[]) => {
        const layout = join(folder, name);
        await writeLayout(layout, architectures);
        const copy = ['copy', '--all', '--insecure-policy', '--dest-tls-verify=false', '--retry-times', '5'];
        await run('skopeo', [...copy, `oci:${layout}:shop`, `docker://${host}/acme/${name}:1.0`]);
      };
      await upload('shop', ['amd64', '386']);
      await upload('big', ['amd64']);
      const client = (name: string) => new RegistryClient(outboundFetchVia(site.url), `${host}/acme/${name}`);

      const { source, descriptor } = await client('shop').resolve('1.0');
      const { layers } = await source.manifest(descriptor.digest);
      const layer = await unpackBytes(await source.blob(layers[0]?.digest ?? ''));
      expect(new TextDecoder().decode(layer)).toBe('a layer for 386');
      await expect(client('big').resolve('1.0')).rejects.toThrow('it is built for linux/amd64');
      await expect(client('shop').resolve('2.0')).rejects.toThrow('not found');

      const mirrored = new RegistryClient(outboundFetchVia(site.url), 'docker.io/acme/shop');
      expect((await mirrored.resolve('1.0')).descriptor).toEqual(descriptor);
      await expect(mirrored.resolve('2.0')).rejects.toThrow('started offline');

      const direct = (at: string) =>
        new RegistryClient(outboundFetchVia(withoutServer.url), `${at}/acme/shop`).resolve('1.0');
      expect((await direct(host)).descriptor).toEqual(descriptor);
      await expect(direct(`127.0.0.1:${await freePort()}`)).rejects.toThrow(
        'blocks cross-origin requests (CORS) or is unreachable',
      );
    } finally {
      registry.kill();
      await site.close();
      await withoutServer.close();
      rmSync(folder, { recursive: true, force: true });
    }
  },
);
