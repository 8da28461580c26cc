import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { skipIf } from '../../src/base/lib/testing/skip.ts';
import { unpackBytes } from '../../src/nodes/image-store/decompress.ts';
import { noImage } from '../../src/nodes/machine/testing/image.ts';
import { Tree } from './archive.ts';
import { images } from './context.mjs';
import { neededLibraries, prelink, stubLibrary } from './elf.ts';
import { prepare } from './prepare.ts';

const built = join(images, 'built');
const layer = (name: string) =>
  join(built, readdirSync(built).find((each) => each.startsWith(`layer-${name}-`)) ?? '', 'layer.tar.zst');

skipIf(noImage).describe('a build step in v86', { timeout: 120_000 }, () => {
  it('runs as nobody, and loads stub libraries with and without symbol versions', async () => {
    const debian = await new Tree().extract(await unpackBytes(new Uint8Array(readFileSync(layer('debian')))));
    expect(neededLibraries(debian.read('/usr/bin/curl'))).toEqual(
      expect.arrayContaining(['ld-linux.so.2', 'libcurl.so.4']),
    );
    const top = new Tree();
    for (const [path, result] of Object.entries({
      '/lib/libbrotlidec.so.1': 0x9008007,
      '/lib/libtinfo.so.6': 0,
    }))
      top.file(path, stubLibrary(debian.read(path), result), 0o755);
    const script = `LD_BIND_NOW=1 bash -c 'id -un; curl --version' > "$OUT/log" 2>&1`;
    const output = await prepare(script, top, [layer('debian'), layer('shell')]);
    expect(output.read('/log').toString()).toMatch(/^nobody\ncurl .* brotli\/9\.8\.7 /);
  });

  it('loads a prelinked library without looking up its own symbols', async () => {
    const debian = await new Tree().extract(await unpackBytes(new Uint8Array(readFileSync(layer('debian')))));
    const library = debian.read('/lib/libcurl.so.4');
    expect(prelink(library, [library]).equals(library), 'an earlier definition has priority').toBe(true);
    const script = `for path in /lib /prelinked; do
      LD_LIBRARY_PATH=$path LD_DEBUG=bindings curl -s file:///etc/debian_version 2> "$OUT/bindings"
      grep -c "file $path/libcurl.* to $path/libcurl" "$OUT/bindings" || true
    done > "$OUT/log"`;
    const top = new Tree().file('/prelinked/libcurl.so.4', prelink(library, []), 0o755);
    const output = await prepare(script, top, [layer('debian'), layer('shell')]);
    expect(output.read('/log').toString()).toMatch(/^13\n[1-9]\d+\n13\n0\n$/);
  });

  it('fails at the first error, with its output', async () => {
    await expect(prepare('cat /absent; true', new Tree(), [layer('shell')])).rejects.toThrow(
      /exited with 1:\n.*absent/,
    );
  });
});
