// npm run test:docs: runs examples modelled on the Kubernetes Tasks and Tutorials and checks their output. They run
// sequentially in one cluster, in Chromium on Linux nodes.
//
//   npm run image && npm run build         prerequisite
//   npm run test:docs                      all pages
//   npm run test:docs -- configmap job/    pages whose path contains one of these words
//   npm run test:docs -- --part=2/6        every sixth page, starting with the second
//   DOCS_DIST=/tmp/dist                    a build other than dist/
//
// pages/PATH.txt corresponds to kubernetes.io/docs/PATH/, with the docs' images and commands and our own manifests.
// follow.ts describes the format, and left-out.md lists the pages that are not covered.

import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { shard } from '../../scripts/lib/shard.ts';
import { Tally } from '../../scripts/lib/tally.ts';
import { saveScreenshot } from '../support/screenshot.ts';
import { notBuilt, withCluster } from './cluster.ts';
import { follow } from './follow.ts';

const folder = fileURLToPath(new URL('./pages/', import.meta.url));
const words = process.argv.slice(2).filter((arg) => !arg.startsWith('--'));
const part = process.argv.find((arg) => arg.startsWith('--part='))?.slice('--part='.length);

const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.txt'))
  .map((file) => file.slice(0, -'.txt'.length).replaceAll('\\', '/'))
  .sort()
  .filter((name) => words.length === 0 || words.some((word) => name.includes(word)));
const chosen = shard(pages, part);

const missing = chosen.length === 0 ? 'There is no such page below test/docs/pages' : notBuilt();
if (missing) {
  console.error(missing);
  process.exit(1);
}
const reasons: string[] = [];
const tally = new Tally();
await withCluster(async (page) => {
  for (const name of chosen) {
    const startTime = Date.now();
    const wrong = await follow(page, name, readFileSync(`${folder}${name}.txt`, 'utf8'));
    if (wrong) reasons.push(`${name}: ${wrong}`);
    tally.record(!wrong, `${name} (${Math.round((Date.now() - startTime) / 1000)} s)${wrong ? `\n  ${wrong}` : ''}`);
    if (wrong) await saveScreenshot(page, name);
  }
});
console.log(`\n${chosen.length - reasons.length} of ${chosen.length} pages of the docs do here what they say`);
for (const reason of reasons) console.log(`  not ${reason.split('\n')[0]}`);
process.exitCode = tally.finish();
