// npm run bench -- assignments [DIST] [ID]: each stage's default run with a correct program, in the page and under
// Node.

import { chromium } from '@playwright/test';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { createRunner } from '../../src/experiments/assignments/runner.ts';
import type {} from '../../src/ui/app/automation.ts';
import { programsOf } from '../course/assignments/programs.ts';
import { withoutLinux } from '../e2e/options.ts';
import { serve } from '../suites/editor/serve.ts';

const [dist = 'dist', assignment = 'replicaset'] = process.argv.slice(2);
const [program] = programsOf(assignment, 'correct');
if (!program) throw new Error(`there is no correct program for ${assignment}`);
const runner = createRunner();
const { url, server } = await serve(dist, 4391);
const browser = await chromium.launch({ executablePath: chromiumPath, args: chromiumArgs });
try {
  const page = await browser.newPage({ serviceWorkers: 'block' });
  // A cluster of hollow nodes keeps running in the page.
  await withoutLinux(page);
  page.setDefaultTimeout(300_000);
  await page.goto(`${url}/#lesson/assignment-${assignment}/1`);
  await page.getByRole('button', { name: 'Save submission' }).waitFor();
  await page.getByText('2 nodes ready', { exact: true }).waitFor();
  await page.evaluate(([name, text]) => window.drydock.files.write(name, text), [
    `${assignment}.ts`,
    program.source,
  ] as const);
  const tasks = page.getByRole('list', { name: 'Tasks' });
  const total = { page: 0, node: 0 };
  const report = (name: string, times: typeof total) =>
    console.log(
      `${name}: page ${times.page.toFixed(1)} s, Node ${times.node.toFixed(1)} s (${(times.page / times.node).toFixed(2)}x)`,
    );
  for (const [index, { id: stage }] of (await runner.stages(assignment)).entries()) {
    do
      if (index > 0 || !(await tasks.isVisible()))
        await page.getByRole('button', { name: 'Next', exact: true }).click();
    while (!(await tasks.isVisible()));
    await tasks.getByRole('button', { name: 'Test', exact: true }).click();
    const text = await tasks.getByText(/seeds? passed in|Failed after/).textContent();
    const began = performance.now();
    const { failure } = await runner.test({ assignment, stage, source: program.source });
    if (failure) throw new Error(`${program.name} fails ${stage}: ${failure.message}`);
    const times = { page: Number(/([\d.]+) s\.$/.exec(text ?? '')?.[1]), node: (performance.now() - began) / 1000 };
    report(stage, times);
    total.page += times.page;
    total.node += times.node;
  }
  report('all stages', total);
} finally {
  await browser.close();
  server.kill();
}
