// Compares the node image with a copy that lacks the start-up snapshot, on a Linux node.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { cases, files } from './cases.ts';

skipIf(noImage).describe("Node.js's start-up snapshot", { timeout: 900_000 }, () => {
  let c: AddonCluster;

  async function run(image: string, script: string, flags = ''): Promise<string> {
    const { code, stdout } = await c.sh(`docker run --rm ${flags} ${image} sh -c "$(cat)"`, `exec 2>&1; ${script}`);
    return `${stdout}exit ${code}`;
  }

  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1 });
    for (const [name, text] of Object.entries(files)) c.files.set(`app/${name}`, text);
    const stages = 'FROM node AS fast\nWORKDIR /app\nCOPY . .\nFROM fast\nRUN rm /usr/lib/drydock/node-snapshot.blob';
    c.files.set('app/Dockerfile', stages);
    await c.ok('docker build -t fast --target fast app && docker build -t plain app');
  }, 900_000);
  afterAll(() => c?.stop());

  it('is used with its code cache, and fixes neither the random numbers nor the hash seed', async () => {
    const probe = async () => {
      const output = await run('fast', 'node --no-warnings --expose-internals usage.js');
      expect(output).toMatch(/^in the snapshot: true, not cached: 0\n0\.\d+\n/);
      return output;
    };
    expect(await probe()).not.toBe(await probe());
    const hashOrder = async () => (await run('fast', 'node --allow-natives-syntax table.js')).match(/key\d+/g);
    expect(await hashOrder()).not.toEqual(await hashOrder());
  });

  for (const [name, { script, flags, prints }] of Object.entries(cases))
    it(`changes nothing for ${name}`, async () => {
      const expected = await run('plain', script, flags);
      expect(expected).toMatch(prints);
      expect(await run('fast', script, flags)).toBe(expected);
    });
});
