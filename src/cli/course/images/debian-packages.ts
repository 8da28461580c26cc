// Downloads and verifies a course's Debian packages with their dependencies, as files for the bundled packages' image.

import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { type Entry, fileEntry } from '../../../nodes/image-store/file-tree.ts';
import { checkSizes, DebianArchive } from '../../../package-managers/apt/archive.ts';
import { readPackage } from '../../../package-managers/apt/command.ts';
import { field } from '../../../package-managers/apt/deb.ts';
import { resolve } from '../../../package-managers/apt/install.ts';
import { Upstream } from '../../../package-managers/mirror/upstream.ts';
import { type BuilderOptions, outboundFetch } from './builder.ts';

export async function downloadDebs(specs: string[], { outside, print }: BuilderOptions): Promise<Entry[]> {
  print(`Downloading ${specs.join(', ')}`);
  const clock = new ScaledClock();
  const stop = new AbortController();
  try {
    const archive = new DebianArchive(new Upstream(clock, { fetch: outboundFetch(outside, 'packages') }));
    const { index, download } = await archive.open({ signal: stop.signal, note() {} });
    const isAlpine = false;
    // Each package is resolved separately, since students may install any one of them.
    const groups = specs.map((spec) => resolve(index, [readPackage(spec, isAlpine)]).map((name) => index.get(name)));
    for (const group of groups) checkSizes(group);
    const stanzas = [...new Set(groups.flat())];
    const debs = stanzas.map(async (each) => fileEntry(field(each, 'Filename'), await download(each)));
    return [fileEntry('Packages', toBytes(stanzas.join('\n\n'))), ...(await Promise.all(debs))];
  } finally {
    stop.abort();
    clock.close();
  }
}
