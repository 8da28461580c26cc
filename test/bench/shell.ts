// npm run bench -- shell [--against=CHECKOUT] [--rounds=5]: the terminal's utilities in the page, from dist/.
// With a second built checkout, the two pages are loaded in turn in one browser.

import { parseArgs } from 'node:util';
import { preview } from 'vite';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import type {} from '../../src/ui/app/automation.ts';
import { openBareBrowser } from './bare-browser.ts';
import { median } from './median.ts';

const rounds = wholeOption(process.argv, 'rounds', 5);
const { against } = parseArgs({ options: { against: { type: 'string' }, rounds: { type: 'string' } } }).values;

// 10 MB in a variable, because earlier releases cannot store a file of that size.
const rows = Array.from({ length: 200_000 }, (_, i) => {
  const hash = (Math.imul(i, 2654435761) >>> 0).toString(16).padStart(8, '0');
  return `web-${hash} 1/1 Running ${i % 7} 10.244.1.17 worker-${100 + (i % 50)}`;
});
const setup = `data='${rows.join('\n')}'; echo a | sed s/a/b/ | sort | awk 1 | tail -1`;
const workloads = {
  '200 x echo | sed': 'for i in {1..200}; do echo a$i | sed s/a/b/; done',
  'sort, 10 MB': 'echo "$data" | sort | tail -1',
  'awk, 10 MB': `echo "$data" | awk '{sum += $4} END {print sum}'`,
};

const config = { ...defaultClusterConfig, nodes: [{ role: 'control-plane' }, { role: 'worker', runtime: 'hollow' }] };
const builds = await Promise.all(
  ['.', ...(against ? [against] : [])].map(async (root) => ({
    server: await preview({ root, configFile: false, logLevel: 'error', preview: { port: 0, host: '127.0.0.1' } }),
    results: [] as { name: string; ms: number; output: string }[],
  })),
);
const page = await openBareBrowser();

const measure = (script: string) =>
  page.evaluate(async (text) => {
    const start = performance.now();
    const { stdout, stderr } = await window.drydock.shell(text);
    return { ms: performance.now() - start, output: stdout + stderr };
  }, script);

try {
  for (let round = 0; round < rounds; round++)
    for (const { server, results } of builds) {
      const url = server.resolvedUrls!.local[0]!;
      await page.goto(`${url}icon.svg`);
      // The format of 0.7, which earlier builds read too.
      await page.evaluate((text) => localStorage.setItem('drydock/config', text), JSON.stringify(config));
      await page.goto(url);
      await page.waitFor(() => 'drydock' in window);
      await page.evaluate(async () => void (await window.drydock.ready));
      await measure(setup);
      for (const [name, script] of Object.entries(workloads)) results.push({ name, ...(await measure(script)) });
    }
  for (const name of Object.keys(workloads)) {
    const runs = builds.map(({ results }) => results.filter((result) => result.name === name));
    const [own = 0, other] = runs.map((results) => Math.round(median(results.map(({ ms }) => ms))));
    const outputs = new Set(runs.flat().map(({ output }) => output));
    console.log(`${name}: ${own} ms${other ? ` against ${other} ms (${(own / other).toFixed(2)}x)` : ''}`);
    if (outputs.size > 1)
      console.log(
        '  the outputs differ:',
        [...outputs].map((output) => output.slice(-200)),
      );
  }
} finally {
  await page.close();
  for (const { server } of builds) await server.close();
}
