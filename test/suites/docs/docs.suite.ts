// Runs examples modelled on the Kubernetes Tasks and Tutorials and checks their output. They run
// sequentially in one cluster, in Chromium on Linux nodes. After a failure, the rest get a new cluster.
//
//   npm run image && npm run build                         prerequisite
//   node test/suites/run-suite.ts docs                  all pages
//   node test/suites/run-suite.ts docs configmap job/   pages whose path contains one of these words
//   node test/suites/run-suite.ts docs --part=2/6       every sixth page, starting with the second
//   E2E_DIST=/tmp/dist                                     a build other than dist/
//
// pages/PATH.txt corresponds to kubernetes.io/docs/PATH/, with the docs' images and commands and our own manifests.
// follow.ts describes the format, and left-out.md lists the pages that are not covered.

import { readdirSync, readFileSync } from 'node:fs';
import { type Page, test } from '@playwright/test';
import { shard } from '../../../scripts/lib/shard.ts';
import { args, matchesWords } from '../../support/suite-args.ts';
import { openCluster } from './cluster.ts';
import { follow } from './follow.ts';

const folder = new URL('pages/', import.meta.url);
const part = args.find((arg) => arg.startsWith('--part='))?.slice('--part='.length);
const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.txt'))
  .map((file) => file.slice(0, -'.txt'.length).replaceAll('\\', '/'))
  .sort()
  .filter(matchesWords);

let page: Page;
test.beforeAll(async ({ browser }) => {
  page = await browser.newPage();
  await openCluster(page);
});

for (const name of shard(names, part))
  test(name, () => follow(page, name, readFileSync(new URL(`${name}.txt`, folder), 'utf8')));
