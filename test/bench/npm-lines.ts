// npm run bench -- npm-lines
//
// Builds an image with three successive `RUN npm install NAME` lines, and one with the same packages on a single line,
// on one Linux node. Needs `npm run image`. A mock registry has the first package; the others are bundled.

import { loadavg } from 'node:os';
import { join } from 'node:path';
import { root } from '../../scripts/lib/run.mjs';
import { openSite } from '../../src/cli/bridge/site/site.ts';
import { startRegistry } from '../../src/package-managers/testing/registry.ts';
import { startAddonCluster } from '../integration/support/index.ts';
import { countGuestInstructions } from './guest-instructions.ts';
import { median } from './median.ts';

const rounds = 3;
const registry = await startRegistry();
const helpers = Array.from({ length: 20 }, (_, index) => `helper-${index}`);
const modules = Object.fromEntries(helpers.map((name) => [`lib/${name}.js`, '// code\n'.repeat(250)]));
for (const name of helpers) await registry.addNpmPackage({ name }, modules);
await registry.addNpmPackage({ name: 'toolkit', dependencies: Object.fromEntries(helpers.map((name) => [name, '1'])) });
const requests = ['toolkit', 'express', 'pg'];

const guestInstructions = countGuestInstructions();
const outside = { offline: true, mirrors: registry.mirrors };
const site = await openSite({ directory: join(root, 'public'), port: 0, outside });
const c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1, assets: site.url });

async function build(tag: string, lines: string[]) {
  const steps = lines.map((line) => `RUN npm install ${line}`);
  c.files.set('app/Dockerfile', ['FROM node', 'WORKDIR /app', ...steps].join('\n'));
  const [start, counted] = [performance.now(), guestInstructions()];
  await c.ok(`docker build --no-cache -t ${tag} app`);
  return { seconds: (performance.now() - start) / 1000, instructions: (guestInstructions() - counted) / 1e6 };
}

// The first build fills the caches.
await build('single', [requests.join(' ')]);
const results = [];
while (results.length < rounds) {
  results.push({
    single: await build('single', [requests.join(' ')]),
    successive: await build('successive', requests),
  });
}

for (const [unit, label] of [
  ['seconds', 's'],
  ['instructions', 'M instructions'],
] as const) {
  const single = median(results.map((each) => each.single[unit]));
  const successive = median(results.map((each) => each.successive[unit]));
  const ratio = (successive / single).toFixed(2);
  console.log(`three lines / one line: ${successive.toFixed(1)} / ${single.toFixed(1)} ${label}, ${ratio}x`);
}

const checksum = 'find . -type f | sort | xargs md5sum | md5sum';
const filesOf = (tag: string) => c.ok(`docker run --rm ${tag} sh -c '${checksum}'`);
console.log(`The files are ${(await filesOf('single')) === (await filesOf('successive')) ? 'identical' : 'different'}`);
console.log(`Load average: ${loadavg()[0]?.toFixed(1)}`);
await c.stop();
process.exit();
