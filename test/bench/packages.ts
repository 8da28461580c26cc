// npm run bench -- packages [npm] [node] [pip] [python] [online]
//
// Measures the builds and starts of an Express and a Flask application on one Linux node, in seconds and in guest
// instructions. Needs `npm run image`.

import { loadavg } from 'node:os';
import { join } from 'node:path';
import { root } from '../../scripts/lib/run.mjs';
import { openSite } from '../../src/cli/bridge/site/site.ts';
import { startRegistry } from '../../src/package-managers/testing/registry.ts';
import { startAddonCluster } from '../integration/support/index.ts';
import { countGuestInstructions } from './guest-instructions.ts';
import { median } from './median.ts';
import { addCurrentReleases } from './python-releases.ts';

interface Cost {
  seconds: number;
  instructions: number;
}

const guestInstructions = countGuestInstructions();
let c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1 });

/** Runs a script in the terminal, and prints its median cost. */
async function measure(what: string, script: string, rounds = 1): Promise<Cost> {
  const costs: Cost[] = [];
  while (costs.length < rounds) {
    const [start, counted] = [performance.now(), guestInstructions()];
    await c.ok(script);
    costs.push({ seconds: (performance.now() - start) / 1000, instructions: guestInstructions() - counted });
  }
  const seconds = median(costs.map((cost) => cost.seconds));
  const instructions = median(costs.map((cost) => cost.instructions));
  console.log(`${what}: ${seconds.toFixed(1)} s, ${Math.round(instructions / 1e6)} M instructions`);
  return { seconds, instructions };
}

function compare(what: string, cost: Cost, reference: Cost): void {
  const ratio = (unit: keyof Cost) => (cost[unit] / reference[unit]).toFixed(2);
  console.log(`${what}: ${ratio('seconds')}x the time, ${ratio('instructions')}x the instructions`);
}

async function untilResponse(what: string, imageAndCommand: string): Promise<Cost> {
  const wait = 'until curl -sf localhost:8080; do docker ps -q | grep -q . || exit 1; sleep 0.5; done';
  const cost = await measure(what, `docker run -d --name app -p 8080:8080 ${imageAndCommand} && ${wait}`);
  await c.ok('docker rm -f app');
  return cost;
}

async function buildAndRun(name: string, source: string): Promise<Cost> {
  const build = `docker build -t ${name} ${name}`;
  await measure(`${name}, first build`, build);
  await measure(`${name}, rebuild`, `echo >> ${name}/${source}; ${build}`);
  return untilResponse(`${name}, start to the first response`, name);
}

const files = {
  'express/package.json': '{"scripts": {"start": "node index.js"}, "dependencies": {"express": "^4"}}',
  'express/index.js': "require('express')().get('/', (_, response) => response.send('hello')).listen(8080)",
  'express/Dockerfile': 'FROM node\nWORKDIR /app\nCOPY package* .\nRUN npm ci\nCOPY . .\nCMD ["npm", "start"]',
  'flask/app.py': "import flask\napp = flask.Flask('app')\napp.get('/')(lambda: 'hello')\napp.run('0.0.0.0', 8080)",
  'flask/Dockerfile': 'FROM python\nWORKDIR /app\nRUN pip install flask\nCOPY . .\nCMD ["python", "app.py"]',
};
for (const [path, text] of Object.entries(files)) c.files.set(path, text);

const parts: Record<string, () => Promise<void>> = {
  async npm() {
    const lock = 'cd /tmp; cat > package.json; npm install --package-lock-only >&2; cat package-lock.json';
    await c.ok(`docker run --rm -i node sh -ec '${lock}' < express/package.json > express/package-lock.json`);
    await measure('npm install express, without a lock file', 'docker run --rm -w /app node npm install express');
    const withNpm = await buildAndRun('express', 'index.js');
    compare('npm start / node', withNpm, await untilResponse('express, without npm start', 'express node index.js'));
    const ci = (what: string, flags: string) =>
      measure(`npm ci, ${what}`, `docker run --rm ${flags} express sh -c 'cp package* /tmp; cd /tmp; npm ci'`);
    compare('npm ci, shortcut / real npm', await ci('shortcut', ''), await ci('real npm', '-e npm_config_fund=false'));
  },
  async node() {
    await c.ok("docker run -d --name idle node sh -c 'touch empty.js; exec sleep 1000'");
    await measure('node, an empty script', 'docker exec idle node empty.js', 3);
    await c.ok('docker rm -f idle');
  },
  async pip() {
    await c.ok('docker run --rm python pip --version');
    await measure('pip install flask', 'docker run --rm python pip install flask');
    await measure('pip install, an unavailable pin', '! docker run --rm python pip install flask==2.0.1');
  },
  async python() {
    await buildAndRun('flask', 'app.py');
    await c.ok('docker run -d --name idle flask sleep 1000');
    await measure('import flask', "docker exec idle python -c 'import flask'", 3);
    await c.ok('docker rm -f idle');
  },
  /** Comes last, because it replaces the cluster with one that has an index. */
  async online() {
    const registry = await startRegistry();
    const outside = { offline: true, mirrors: registry.mirrors };
    const site = await openSite({ directory: join(root, 'public'), port: 0, outside });
    await c.stop();
    c = await startAddonCluster({ addons: [], nodes: 'linux', workers: 1, assets: site.url });
    c.files.set('flask/Dockerfile', files['flask/Dockerfile']);
    await c.ok('docker run --rm python pip --version');
    const build = (what: string) => measure(`flask, ${what} build`, 'docker build --no-cache flask');
    const offline = await build('offline');
    await addCurrentReleases(registry);
    compare('flask, online / offline build', await build('online'), offline);
  },
};

const chosen = process.argv.slice(2);
for (const [name, run] of Object.entries(parts)) if (chosen.length === 0 || chosen.includes(name)) await run();
console.log(`Load average: ${loadavg()[1]?.toFixed(1)}`);
await c.stop();
process.exit();
