// npm run bench:soak: whether a page that stays open and busy grows. Pods are made, asked and deleted on its two Linux nodes all the time; every minute the memory of
// the whole browser is printed. Nothing is asserted.
//
//   npm run image && npm run build                    what it opens
//   npm run bench:soak -- --minutes=480
//   npm run bench:soak -- --minutes=480 --hurried     with the clock put forward by five minutes after each round: log and history fill and expire in far less time
//   npm run bench:soak -- --minutes=480 --hurried --hollow     on hollow nodes, with as many pods as those minutes would have

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chromium, type Page } from '@playwright/test';
import { preview } from 'vite';
import { chromiumArgs, chromiumPath } from '../../scripts/chromium.mjs';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { defaultClusterConfig } from '../../src/sandbox/config.ts';
import { nodesTakePods, shell } from '../docs/cluster.ts';
import { browserPid, usage } from './browser-usage.ts';

const minutes = wholeOption(process.argv, 'minutes', 30);
const [isHurried, isHollow] = [process.argv.includes('--hurried'), process.argv.includes('--hollow')];

/** What is done again and again, how many pods that makes, and what it prints when it went well. */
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
      good: 'Welcome to nginx',
      script: `
kubectl create deployment web --image=nginx --replicas=2 && kubectl expose deployment web --port=80
kubectl run client --image=busybox -- sh -c 'trap exit TERM; sleep 9999 & wait'
kubectl rollout status deployment/web && kubectl wait --for=condition=Ready pod/client
kubectl exec client -- sh -c 'for try in 1 2 3 4 5 6 7 8 9; do wget -qO- web && break; sleep 1; done'
kubectl delete deployment/web service/web pod/client --cascade=foreground`,
    };

async function open(page: Page, url: string): Promise<void> {
  const nodes = defaultClusterConfig.nodes.map((node) =>
    node.role === 'worker' ? { ...node, runtime: 'hollow' } : node,
  );
  const config = JSON.stringify({ ...defaultClusterConfig, nodes });
  if (isHollow)
    await page.addInitScript((text) => window === top && localStorage.setItem('drydock/config', text), config);
  await page.goto(url);
  await page.waitForFunction(() => 'drydock' in window);
  await page.evaluate(() => window.drydock.ready);
  if (!isHollow) await nodesTakePods(page);
}

async function soak(page: Page, memory: () => number): Promise<void> {
  const now = () => page.evaluate(() => window.drydock.cluster?.clock.now() ?? 0);
  const begun = await now();
  let [rounds, good] = [0, 0];
  for (let minute = 0; minute <= minutes; minute += isHurried ? 15 : 1) {
    for (; (await now()) < begun + minute * 60_000; rounds++) {
      if ((await shell(page, round.script, 300)).includes(round.good)) good++;
      if (isHurried) await page.evaluate(() => window.drydock.cluster?.clock.fastForward(300_000));
    }
    const done = `${rounds * round.pods} pods, ${good} of ${rounds} rounds went well`;
    console.log(`minute ${minute}: ${memory().toFixed(0)} MiB, ${done}`);
  }
}

const profile = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
const build = { outDir: process.env['DOCS_DIST'] ?? 'dist' };
const server = await preview({ logLevel: 'error', build, preview: { port: 0, host: '127.0.0.1' } });
const browser = await chromium.launchPersistentContext(profile, { executablePath: chromiumPath, args: chromiumArgs });
try {
  const page = await browser.newPage();
  await open(page, server.resolvedUrls?.local[0] as string);
  await soak(page, () => usage(browserPid(profile)).memory);
} finally {
  await browser.close();
  await server.close();
  rmSync(profile, { recursive: true, force: true });
}
