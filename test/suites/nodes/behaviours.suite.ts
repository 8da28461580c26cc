// The container and network behaviours of the Kubernetes conformance suite, on Linux nodes in
// Chromium. Each file gets a new cluster.
//
//   npm run image && npm run build                    prerequisite
//   node test/suites/run-suite.ts behaviours dns   files in behaviours/ whose names contain one of these words (default: all)
//
// Files use the format of test/suites/docs/follow.ts and the functions of kit.sh. A failing snippet does not stop its file.
// checklist.tsv maps each to its official test.

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@playwright/test';
import { parseSnippets } from '../../fixtures/corpus/snippets.ts';
import { matchesWords } from '../../support/suite-args.ts';
import { openCluster, shell } from '../docs/cluster.ts';
import { attempt, inNamespace } from '../docs/follow.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
const checklist = read('checklist.tsv')
  .split('\n')
  .map((line) => line.split('\t'));

for (const file of readdirSync(new URL('behaviours', import.meta.url)).filter(matchesWords)) {
  const name = file.replace('.txt', '');
  test(name, async ({ page }) => {
    await openCluster(page);
    await shell(page, read('kit.sh'));
    let unmet = checklist.filter((row) => row[2] === name);
    await inNamespace(page, name, async () => {
      for (const snippet of parseSnippets(read(`behaviours/${file}`))) {
        const wrong = await test.step(snippet.title, () => attempt(page, snippet));
        expect.soft(!wrong, wrong).toBe(true);
        // a snippet without expectations only prepares the next ones
        if (!wrong && snippet.seen.length > 0)
          unmet = unmet.filter(([, , , start = '']) => !snippet.title.startsWith(start));
      }
    });
    expect(unmet, 'official tests without a passing snippet').toEqual([]);
  });
}
