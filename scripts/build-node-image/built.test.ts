// What is under version control in images/built, and the recipes beside it. If they part ways: node scripts/build-node-image.mjs, and commit what it
// leaves there.

import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import type { Descriptor } from '../../src/nodes/image-store/bundled-registry.ts';
import { chooseImage, repositoryOf, tagsOf } from '../../src/nodes/image-store/catalogue.ts';

const here = import.meta.dirname;
const built = join(here, '..', '..', 'images', 'built');
const read = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));

it('a node and its first container images are made with no program but Node, and the others are listed as pending', {
  timeout: 120_000,
}, async () => {
  const cache = mkdtempSync(join(tmpdir(), 'drydock-built-'));
  const script = `
    import { readFileSync } from 'node:fs';
    import { ContainerImages } from './container-images.mjs';
    import { buildRootfs } from './rootfs.mjs';
    await buildRootfs(JSON.parse(readFileSync('../../images/node/packages.json', 'utf8')));
    const containers = new ContainerImages();
    await containers.buildReady();
    await containers.build('php').catch(() => {});
    containers.write(process.env.XDG_CACHE_HOME);
    console.log('missing: ' + containers.missing.join(' '));
  `;
  try {
    const printed = await new Promise<string>((resolve) => {
      // with this mirror every download fails at once
      const env = { PATH: '', XDG_CACHE_HOME: cache, DRYDOCK_DEBIAN_MIRROR: 'none' };
      const args = ['--input-type=module', '-e', script];
      execFile(process.execPath, args, { cwd: here, env }, (_, stdout, stderr) => resolve(stdout + stderr));
    });
    const [, missing] = /^missing: (.*)$/m.exec(printed) ?? [];
    expect(missing, printed).toBeDefined();
    const layers = readdirSync(built).map((name) => /^layer-(.*)-/.exec(name)?.[1]);
    expect(layers).toEqual(expect.arrayContaining(['shell', 'nginx']));
    expect(missing?.split(' ').filter((name) => layers.includes(name))).toEqual([]);
    // an image is there only with all of its layers, and the node only with the images that it starts with
    const index = read(cache, 'index.json');
    const manifests: Descriptor[] = index.manifests;
    const there = manifests.flatMap((each) => tagsOf(each).map((tag) => `${basename(repositoryOf(each))}:${tag}`));
    const first = ['alpine', 'httpd', 'memcached', 'nginx', 'redis'].map((name) => expect.stringMatching(`^${name}:`));
    expect(there).toEqual(expect.arrayContaining([...read(built, '../node/packages.json').preload, ...first]));
    const pending = JSON.parse(index.annotations['dev.drydock.pending']);
    const reason = (name: string, tag: string) =>
      chooseImage(pending, { repository: `docker.io/library/${name}`, tag, digest: '' })?.descriptor.annotations?.[
        'dev.drydock.reason'
      ];
    expect(reason('mysql', '8.0')).toMatch(/not built yet/);
    expect(reason('wordpress', 'latest')).toMatch(/its build failed.*DRYDOCK_DEBIAN_MIRROR must be/);
  } finally {
    rmSync(cache, { recursive: true, force: true });
  }
});
