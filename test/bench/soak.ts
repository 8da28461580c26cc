// npm run bench -- soak: checks a busy page for memory growth. Pods are continuously created, queried and deleted on two
// Linux nodes. Each minute it prints the minimum and maximum memory after a round, for the browser, the page's process
// and its machine code. Nothing is asserted. Run `npm run image && npm run build` first.
//
//   --minutes=480   the duration
//   --hurried       skips five minutes (or --skip=SECONDS) per round, so the log and history fill and expire sooner
//   --lanes=12      concurrent rounds, each in its own namespace, so that the nodes are never idle
//   --hollow        with --hurried: uses hollow nodes, with as many pods as those minutes would have

import { preview } from 'vite';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import type {} from '../../src/ui/app/automation.ts';
import { storeConfig } from '../e2e/learner-database.ts';
import { type BareBrowser, openBareBrowser } from './bare-browser.ts';
import type { Usage } from './browser-usage.ts';

const minutes = wholeOption(process.argv, 'minutes', 30);
const skipped = wholeOption(process.argv, 'skip', 300);
const lanes = wholeOption(process.argv, 'lanes', 1);
const [isHurried, isHollow] = [process.argv.includes('--hurried'), process.argv.includes('--hollow')];

/** The repeated script, the number of pods it creates, and its output on success. */
const round = isHollow
  ? {
      pods: 50,
      good: 'successfully rolled out',
      script: `
kubectl create deployment web --image=nginx --replicas=50 && kubectl expose deployment web --port=80
kubectl rollout status deployment/web
kubectl delete deployment/web service/web --cascade=foreground`,
    }
  : {
      pods: 3,
      good: '<title>Welcome to nginx',
      script: `
kubectl create deployment web --image=nginx --replicas=2 && kubectl expose deployment web --port=80
kubectl run client --image=busybox -- sh -c 'trap exit TERM; sleep 9999 & wait'
kubectl rollout status deployment/web && kubectl wait --for=condition=Ready pod/client
kubectl exec client -- sh -c 'for try in $(seq 40); do wget -qO- web && break; sleep 1; done'
kubectl delete deployment/web service/web pod/client --cascade=foreground`,
    };

/** The next rounds, of which `done` came before. */
function nextRounds(done: number): string {
  if (lanes === 1) return round.script;
  const inNamespace = (name: string) => `(
kubectl create namespace ${name} && kubectl -n ${name} wait --for=create serviceaccount/default
${round.script.replaceAll('kubectl ', `kubectl -n ${name} `)}
kubectl delete namespace ${name} --wait=false
) &`;
  return `${Array.from({ length: lanes }, (_, lane) => inNamespace(`round-${done + lane}`)).join('\n')}\nwait`;
}

async function open(page: BareBrowser, url: string): Promise<void> {
  if (isHollow) {
    const nodes = defaultClusterConfig.nodes.map((node) =>
      node.role === 'worker' ? { ...node, runtime: 'hollow' } : node,
    );
    await storeConfig(page, { ...defaultClusterConfig, nodes }, url);
  }
  await page.goto(url);
  await page.waitFor(() => 'drydock' in window);
  await page.evaluate(() => window.drydock.shell('until kubectl get serviceaccount default; do sleep 1; done'));
}

async function soak(page: BareBrowser): Promise<void> {
  const now = () => page.evaluate(() => window.drydock.cluster?.clock.now() ?? 0);
  const startTime = await now();
  let [rounds, good] = [0, 0];
  for (let minute = 0; minute <= minutes; minute += isHurried ? 15 : 1) {
    const seen: Usage[] = [];
    for (; (await now()) < startTime + minute * 60_000; rounds += lanes) {
      const { stdout, stderr } = await page.evaluate((script) => window.drydock.shell(script), nextRounds(rounds));
      const well = stdout.split(round.good).length - 1;
      good += well;
      if (well < lanes) console.log(stderr.trimEnd().replace(/^/gm, '  '));
      if (isHurried) await page.evaluate((time) => window.drydock.cluster?.clock.fastForward(time), skipped * 1000);
      seen.push(page.usage());
    }
    if (seen.length === 0) continue;
    const done = `${rounds * round.pods} pods, ${good} of ${rounds} rounds went well`;
    const range = (of: keyof Usage) =>
      [Math.min, Math.max].map((end) => end(...seen.map((each) => each[of])).toFixed(0)).join(' to ');
    console.log(
      `minute ${minute}: ${range('memory')} MiB, the page's own ${range('page')} (code ${range('code')}), ${done}`,
    );
  }
}

const build = { outDir: process.env['E2E_DIST'] ?? 'dist' };
const server = await preview({ logLevel: 'error', build, preview: { port: 0, host: '127.0.0.1' } });
const page = await openBareBrowser();
try {
  await open(page, server.resolvedUrls?.local[0] as string);
  await soak(page);
} finally {
  await page.close();
  await server.close();
}
