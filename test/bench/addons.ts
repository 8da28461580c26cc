// npm run bench -- addons [SECTION...]: what the add-ons cost in the page, as ratios within one run.
// Needs `npm run image` and `npm run build`. Each section gets a new browser with two Linux nodes.

import { existsSync } from 'node:fs';
import { loadavg } from 'node:os';
import { resolve } from 'node:path';
import { openSite } from '../../src/cli/bridge/site/site.ts';
import { coldStart } from './addons/cold-start.ts';
import { gateway } from './addons/gateway.ts';
import { memory } from './addons/memory.ts';
import { meshMemory, meshStart } from './addons/mesh-application.ts';
import { meshCall } from './addons/mesh-call.ts';
import { type Section, until } from './addons/section.ts';
import { openBareBrowser } from './bare-browser.ts';

const sections: Record<string, Section> = {
  gateway,
  'cold-start': coldStart,
  memory,
  'mesh-call': meshCall,
  'mesh-start': meshStart,
  'mesh-memory': meshMemory,
};

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(sections);
const chosen = names.map((name) => {
  const section = sections[name];
  if (!section) throw new Error(`unknown section ${name}: choose from ${Object.keys(sections).join(', ')}`);
  return section;
});
if (!existsSync('dist/node/manifest.json')) throw new Error('dist/ has no Linux node: npm run image && npm run build');

const server = await openSite({ directory: resolve('dist'), port: 0, routes: [] });
try {
  for (const section of chosen) {
    const page = await openBareBrowser();
    try {
      await page.goto(server.url);
      await page.waitFor(() => 'drydock' in window);
      await until(page, 'kubectl wait --for=condition=Ready node/node-1 node/node-2');
      for (const { name, unit, baseline, measured, aim } of await section(page)) {
        const ratio = baseline ? ` / ${baseline.toFixed(1)} ${unit} = ${(measured / baseline).toFixed(2)}x` : '';
        console.log(`${name}: ${measured.toFixed(1)} ${unit}${ratio}${aim ? ` (aim ${aim}x)` : ''}`);
      }
      console.log(`Load average: ${loadavg()[0]?.toFixed(1)}\n`);
    } finally {
      await page.close();
    }
  }
} finally {
  await server.close();
}
