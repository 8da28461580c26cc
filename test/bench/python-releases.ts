// Fills a mock index as the public one is today: ahead of the bundled wheels, without bytecode, and with long listings.

import { unzipSync, zipSync } from 'fflate';
import { BundledRegistry } from '../../src/nodes/image-store/bundled-registry.ts';
import { readEntries } from '../../src/nodes/image-store/file-tree.ts';
import { fetchPublic } from '../../src/nodes/machine/testing/image.ts';
import type { TestRegistry } from '../../src/package-managers/testing/registry.ts';

/** About the average of Flask and its dependencies. */
const olderReleases = 45;

async function bundledWheels() {
  const images = new BundledRegistry(fetchPublic);
  const image = (await images.manifests()).find(
    ({ annotations }) => annotations?.['org.opencontainers.image.base.name'] === 'drydock.dev/python-packages',
  );
  const [layer] = (await images.manifest(image!.digest)).layers;
  return readEntries(await images.blob(layer!.digest));
}

function withVersion(wheel: Uint8Array, from: string, to: string): Uint8Array {
  const rename = (text: string) => text.replaceAll(`-${from}.dist-info/`, `-${to}.dist-info/`);
  const members = Object.entries(unzipSync(wheel, { filter: ({ name }) => !name.endsWith('.pyc') }));
  const edit = (bytes: Uint8Array) =>
    Buffer.from(
      rename(Buffer.from(bytes).toString())
        .replace(`\nVersion: ${from}\n`, `\nVersion: ${to}\n`)
        .replace(/^(Build: .*|.*\.pyc,.*)\n/gm, ''),
    );
  const isMetadata = (name: string) => /\.dist-info\/(METADATA|RECORD|WHEEL)$/.test(name);
  return zipSync(
    Object.fromEntries(members.map(([name, bytes]) => [rename(name), isMetadata(name) ? edit(bytes) : bytes])),
  );
}

/** Publishes each bundled wheel as its version and as the next patch release. Older releases are only listed. */
export async function addCurrentReleases(registry: TestRegistry): Promise<void> {
  const empty = zipSync({});
  for (const { header, data } of await bundledWheels()) {
    const [name, version = '', , ...tags] = header.name.split('-');
    for (let minor = 0; minor < olderReleases; minor++) {
      registry.addPythonFile(`${name}-0.0.${minor}-${tags.join('-')}`, empty);
      registry.addPythonFile(`${name}-0.0.${minor}.tar.gz`, empty);
    }
    for (const published of [version, version.replace(/\d+$/, (last) => String(Number(last) + 1))])
      registry.addPythonFile(`${name}-${published}-${tags.join('-')}`, withVersion(data!, version, published));
  }
}
