// npm run bench -- hot-loop: the page's memory and responsiveness while controllers fight. A Deployment's pods name a
// node with a NoExecute taint, so each is evicted at once and replaced. Nothing is asserted. Run `npm run build` first.
//
//   --seconds=150   the duration
//   --replicas=3
//   --hollow        uses hollow nodes

import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import type {} from '../../src/ui/app/automation.ts';
import { storeConfig } from '../e2e/learner-database.ts';
import { type BareBrowser, openBareBrowser } from './bare-browser.ts';

const seconds = wholeOption(process.argv, 'seconds', 150);
const replicas = wholeOption(process.argv, 'replicas', 3);
const reports = 10;

const startLoop = `
until kubectl get serviceaccount default; do sleep 1; done
kubectl wait --for=create node/node-1 && kubectl wait --for=condition=Ready node/node-1
kubectl taint node node-1 maintenance=true:NoExecute
kubectl create deployment web --image=nginx --replicas=0
kubectl patch deployment web -p '{"spec":{"replicas":${replicas},"template":{"spec":{"nodeName":"node-1"}}}}'`;

/** Runs in the page. The delays are the longest in one second. */
async function sample() {
  const list = async (path: string) => (await (await window.drydock.fetch(path)).json()) as Listed;
  type Listed = { metadata: { resourceVersion: string; remainingItemCount?: number }; items: unknown[] };
  const count = ({ metadata, items }: Listed) => items.length + (metadata.remainingItemCount ?? 0);
  let frameMs = 0;
  for (const end = performance.now() + 1000; performance.now() < end;) {
    const before = performance.now();
    await new Promise(requestAnimationFrame);
    frameMs = Math.max(frameMs, performance.now() - before);
  }
  const began = performance.now();
  await window.drydock.shell('kubectl get nodes');
  const kubectlMs = performance.now() - began;
  const pods = await list('/api/v1/namespaces/default/pods?limit=1');
  const events = count(await list('/api/v1/events?limit=1'));
  return { frameMs, kubectlMs, revision: Number(pods.metadata.resourceVersion), pods: count(pods), events };
}

async function measure(page: BareBrowser, url: string): Promise<void> {
  if (process.argv.includes('--hollow')) {
    const nodes = defaultClusterConfig.nodes.map((node) =>
      node.role === 'worker' ? { ...node, runtime: 'hollow' } : node,
    );
    await storeConfig(page, { ...defaultClusterConfig, nodes }, url);
  }
  await page.goto(url);
  await page.waitFor(() => 'drydock' in window);
  const { stderr, exitCode } = await page.evaluate((script) => window.drydock.shell(script), startLoop);
  if (exitCode !== 0) throw new Error(stderr);
  const began = performance.now();
  const columns = ['seconds', 'page MiB', 'CPU s', 'revision', 'pods', 'Events', 'frame ms', 'kubectl ms'];
  console.log(columns.map((title) => title.padStart(11)).join(''));
  for (let report = 0; report <= reports; report++) {
    await sleep(Math.max(0, began + (report * seconds * 1000) / reports - performance.now()));
    const { page: memory, cpu } = page.usage();
    const elapsed = (performance.now() - began) / 1000;
    const { revision, pods, events, frameMs, kubectlMs } = await page.evaluate(sample);
    const row = [elapsed, memory, cpu, revision, pods, events, frameMs, kubectlMs];
    console.log(row.map((value) => value.toFixed(0).padStart(11)).join(''));
  }
}

const flags = ['--port=0', '--offline', `--directory=${process.env['E2E_DIST'] ?? 'dist'}`];
const server = spawn(process.execPath, ['scripts/drydock.mjs', ...flags], { stdio: ['ignore', 'pipe', 'inherit'] });
process.once('exit', () => server.kill());
const url = await new Promise<string>((resolve, reject) => {
  server.once('exit', () => reject(new Error('the server did not start')));
  server.stdout.on('data', (text) => {
    const printed = /http:\/\/\S+/.exec(String(text));
    if (printed) resolve(printed[0]);
  });
});
const page = await openBareBrowser();
try {
  await measure(page, url);
} finally {
  await page.close();
  server.kill();
}
