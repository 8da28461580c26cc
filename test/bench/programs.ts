// npm run bench -- programs [--rounds=5 --against=DIST]: the start of a program under Run, and the time that its
// controller or scheduler needs for few and for many objects, on hollow nodes.
//
// --against also measures another build. Run `npm run build` first.

import { parseArgs } from 'node:util';
import { chromium, type Page } from '@playwright/test';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import type {} from '../../src/ui/app/automation.ts';
import { withoutLinux } from '../e2e/options.ts';
import { serve } from '../suites/editor/serve.ts';
import { median } from './median.ts';

const { values } = parseArgs({ strict: false });
const rounds = wholeOption(process.argv, 'rounds', 5);
const directories = values['against'] ? ['dist', String(values['against'])] : ['dist'];

/** A program that prints the ms from the first to the last of `count` calls of `tick`. */
const timed = (count: number, body: string) => `const { controller, scheduler } = require('drydock');
let first, calls = 0;
const begin = () => { first ??= performance.now(); };
const tick = () => { if (++calls === ${count}) console.log('took', performance.now() - first); };
${body}`;

const reconciling = (count: number, work: string) =>
  timed(
    count,
    `const seen = new Set();
    controller({ name: 'bench', watches: 'ConfigMap', async reconcile(map, api) {
      if (map.metadata.labels?.set !== '${count}' || seen.has(map.metadata.name)) return;
      begin();
      seen.add(map.metadata.name);
      ${work};
      tick();
    }});`,
  );

/** It rejects every node, so that each round finds the same pods. */
const filtering = (count: number) =>
  timed(count * 2, `scheduler({ name: 'bench-${count}', filter() { begin(); tick(); return 'no ' + first; } });`);

/** Resolves with the ms until the program runs, and with those that it prints. */
const run = (page: Page, source: string) =>
  page.evaluate(async (text) => {
    const programs = (await window.drydock.ready).programs!;
    const began = performance.now();
    programs.run('bench.ts', text);
    let start = 0;
    const took = await new Promise<number>((resolve, reject) =>
      programs.subscribe(() => {
        const { state, lines, message } = programs.all()[0]!;
        if (state === 'failed') reject(new Error(message));
        if (state === 'running') start ||= performance.now() - began;
        const line = lines.find((each) => each.startsWith('took'));
        if (line) resolve(Number(line.split(' ')[1]));
      }),
    );
    programs.stop('bench.ts');
    return { start, took };
  }, source);

const create = (page: Page, resource: string, count: number, fields: object) =>
  page.evaluate(
    async ([path, length, rest]) => {
      for (let i = 0; i < length; i++) {
        const body = JSON.stringify({ metadata: { name: `b-${length}-${i}`, labels: { set: `${length}` } }, ...rest });
        await window.drydock.fetch(path, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
      }
    },
    [`/api/v1/namespaces/default/${resource}`, count, fields] as const,
  );

const browser = await chromium.launch({ executablePath: chromiumPath, args: chromiumArgs });
const sites = await Promise.all(directories.map((directory, i) => serve(directory, 4396 + i)));
try {
  const pages: Page[] = [];
  for (const { url } of sites) {
    const page = await browser.newPage({ serviceWorkers: 'block' });
    await withoutLinux(page);
    await page.goto(url);
    await page.getByText('2 nodes ready', { exact: true }).waitFor({ timeout: 300_000 });
    pages.push(page);
  }
  /** The builds take turns, so that a change in the computer's load affects both. */
  async function report(name: string, source: string, figure: 'start' | 'took' = 'took') {
    const times = pages.map((): number[] => []);
    for (let round = 0; round < rounds; round++)
      for (const [i, page] of pages.entries()) times[i]?.push((await run(page, source))[figure]);
    console.log(`${name}: ${times.map((each, i) => `${directories[i]} ${median(each).toFixed(0)} ms`).join(', ')}`);
  }
  for (const count of [20, 500]) {
    for (const page of pages) await create(page, 'configmaps', count, { data: { text: 'a'.repeat(1000) } });
    if (count === 20) await report('start', reconciling(count, ''), 'start');
    await report(`${count} reconciles without a request`, reconciling(count, ''));
    await report(
      `${count} with an update`,
      reconciling(count, 'await api.update({ ...map, data: { ...map.data, at: String(first) } })'),
    );
  }
  await report('20 that each read 520 cached objects', reconciling(20, "api.cached('ConfigMap')"));
  for (const count of [10, 100]) {
    const spec = { schedulerName: `bench-${count}`, containers: [{ name: 'main', image: 'nginx' }] };
    for (const page of pages) await create(page, 'pods', count, { spec });
    await report(`${count} scheduling attempts`, filtering(count));
  }
} finally {
  await browser.close();
  for (const { server } of sites) server.kill();
}
