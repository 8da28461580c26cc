// npm run test:docs: does the page do what the Kubernetes docs teach? Types examples in the style of their Tasks and Tutorials into the page, in Chromium on Linux
// nodes, one after another into one cluster, and looks at what is printed.
//
//   npm run image && npm run build     what it opens
//   npm run test:docs                  all
//   npm run test:docs -- configmap job/    those whose path contains one of these words
//   npm run test:docs -- --part=2/6    every sixth, beginning with the second
//   DOCS_DIST=/tmp/dist                another build than dist/
//
// pages/ mirrors the docs: pages/tasks/job/indexed-parallel-processing-static.txt stands for kubernetes.io/docs/tasks/job/indexed-parallel-processing-static/. follow.ts
// says how they are written: with the images and commands of the docs, and manifests of our own. left-out.md names the pages that have none.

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
    const begun = Date.now();
    const wrong = await follow(page, name, readFileSync(`${folder}${name}.txt`, 'utf8'));
    if (wrong) reasons.push(`${name}: ${wrong}`);
    tally.record(!wrong, `${name} (${Math.round((Date.now() - begun) / 1000)} s)${wrong ? `\n  ${wrong}` : ''}`);
    if (wrong) await saveScreenshot(page, name);
  }
});
console.log(`\n${chosen.length - reasons.length} of ${chosen.length} pages of the docs do here what they say`);
for (const reason of reasons) console.log(`  not ${reason.split('\n')[0]}`);
process.exitCode = tally.finish();
