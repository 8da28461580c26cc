// What is under version control in images/built, and the recipes beside it. If they part ways: node scripts/build-node-image.mjs on Debian as root, and commit what it
// leaves there.

import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { repositoryOf, tagsOf } from '../../src/cri/v86/catalogue.ts';
import type { Descriptor } from '../../src/cri/v86/registry.ts';

const here = import.meta.dirname;
const built = join(here, '..', '..', 'images', 'built');
const read = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));

it('a node and its first container images are made with no program but Node', async () => {
  const cache = mkdtempSync(join(tmpdir(), 'drydock-built-'));
  const script = `
    import { readFileSync } from 'node:fs';
    import { buildContainerImages } from './container-images.mjs';
    import { may } from './context.mjs';
    import { buildRootfs } from './rootfs.mjs';
    may.make = false;
    await buildRootfs(JSON.parse(readFileSync('../../images/node/packages.json', 'utf8')));
    const { directory, missing } = await buildContainerImages();
    console.log('images: ' + directory);
    console.log('missing: ' + missing.join(' '));
  `;
  try {
    const printed = await new Promise<string>((resolve) => {
      const env = { PATH: '', XDG_CACHE_HOME: cache };
      const args = ['--input-type=module', '-e', script];
      execFile(process.execPath, args, { cwd: here, env }, (_, stdout, stderr) => resolve(stdout + stderr));
    });
    const [, missing] = /^missing: (.*)$/m.exec(printed) ?? [];
    expect(missing, printed).toBeDefined();
    const layers = readdirSync(built).map((name) => /^layer-(.*)-/.exec(name)?.[1]);
    expect(layers).toEqual(expect.arrayContaining(['shell', 'nginx']));
    expect(missing?.split(' ').filter((name) => layers.includes(name))).toEqual([]);
    // an image is there only with all of its layers, and the node only with the images that it starts with
    const { manifests } = read(/^images: (.*)$/m.exec(printed)?.[1] ?? '', 'index.json') as { manifests: Descriptor[] };
    const there = manifests.flatMap((each) => tagsOf(each).map((tag) => `${basename(repositoryOf(each))}:${tag}`));
    const first = ['alpine', 'httpd', 'memcached', 'nginx', 'redis'].map((name) => expect.stringMatching(`^${name}:`));
    expect(there).toEqual(expect.arrayContaining([...read(built, '../node/packages.json').preload, ...first]));
  } finally {
    rmSync(cache, { recursive: true, force: true });
  }
});
