// npm run test:nodes: the container and network behaviours of the Kubernetes conformance suite, on Linux nodes in
// Chromium.
//
//   npm run image && npm run build     prerequisite
//   npm run test:nodes -- dns          files in behaviours/ whose names contain one of these words (default: all)
//
// Files use the format of test/docs/follow.ts and the functions of kit.sh. A failing snippet does not stop its file.
// checklist.tsv maps each to its official test.

import { readdirSync, readFileSync } from 'node:fs';
import { Tally } from '../../scripts/lib/tally.ts';
import { parseSnippets } from '../corpus/snippets.ts';
import { notBuilt, shell, withCluster } from '../docs/cluster.ts';
import { attempt, inNamespace } from '../docs/follow.ts';
import { saveScreenshot } from '../support/screenshot.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
const words = process.argv.slice(2);
const files = readdirSync(new URL('behaviours', import.meta.url)).filter(
  (file) => words.length === 0 || words.some((word) => file.includes(word)),
);
const missing = files.length === 0 ? 'There is no such file in test/nodes/behaviours' : notBuilt();
if (missing) {
  console.error(missing);
  process.exit(1);
}

const passed: { file: string; title: string }[] = [];
const tally = new Tally();
await withCluster(async (page) => {
  await shell(page, read('kit.sh'));
  for (const file of files)
    await inNamespace(page, file.replace('.txt', ''), async () => {
      for (const snippet of parseSnippets(read(`behaviours/${file}`))) {
        const wrong = await attempt(page, snippet);
        // a snippet without expectations only prepares the next ones
        if (!wrong && snippet.seen.length === 0) continue;
        tally.record(!wrong, `${file}: ${wrong || snippet.title}`);
        if (wrong) await saveScreenshot(page, snippet.title);
        else passed.push({ file, title: snippet.title });
      }
    });
});
const rows = read('checklist.tsv')
  .split('\n')
  .map((line) => line.split('\t'));
const isMet = ([, , file, begins]: string[]) =>
  begins !== undefined && passed.some((each) => each.file === `${file}.txt` && each.title.startsWith(begins));
for (const name of ['C', 'D']) {
  const all = rows.filter(([of]) => of === name);
  if (!all.some(([, , file]) => files.includes(`${file}.txt`))) continue;
  const elsewhere = all.filter(([, , file]) => file === undefined).length;
  console.log(
    `class ${name}: ${all.filter(isMet).length} of ${all.length}${elsewhere ? `; ${elsewhere} more are npm test's` : ''}`,
  );
}
process.exitCode = tally.finish();
