// npm run bench:soak: whether a page that stays open and busy grows. Pods are made, asked and deleted on its two Linux nodes all the time; every minute the memory of
// the whole browser is printed. Nothing is asserted.
//
//   npm run image && npm run build                    what it opens
//   npm run bench:soak -- --minutes=480
//   npm run bench:soak -- --minutes=480 --hurried     on hollow nodes, with the clock put forward: as many pods and minutes of the cluster in far less time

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

const round = `
kubectl create deployment web --image=nginx --replicas=2 && kubectl expose deployment web --port=80
kubectl run client --image=busybox -- sh -c 'trap exit TERM; sleep 9999 & wait'
kubectl rollout status deployment/web && kubectl wait --for=condition=Ready pod/client
kubectl exec client -- sh -c 'for try in 1 2 3 4 5 6 7 8 9; do wget -qO- web && break; sleep 1; done'
kubectl delete deployment/web service/web pod/client --cascade=foreground`;

/** The pods of five minutes. */
const hurriedRound = `
kubectl create deployment web --image=nginx --replicas=50 && kubectl expose deployment web --port=80
kubectl rollout status deployment/web
kubectl delete deployment/web service/web --cascade=foreground`;

type Tell = (minute: number, pods: number, good: number, rounds: number) => void;

async function inRealTime(page: Page, url: string, tell: Tell): Promise<void> {
  await page.goto(url);
  await nodesTakePods(page);
  const begun = Date.now();
  let [rounds, good] = [0, 0];
  for (let minute = 0; minute <= minutes; minute++) {
    for (; Date.now() < begun + minute * 60_000; rounds++)
      if ((await shell(page, round, 300)).includes('Welcome to nginx')) good++;
    tell(minute, 3 * rounds, good, rounds);
  }
}

async function hurried(page: Page, url: string, tell: Tell): Promise<void> {
  const nodes = defaultClusterConfig.nodes.map((node) =>
    node.role === 'worker' ? { ...node, runtime: 'hollow' } : node,
  );
  const config = JSON.stringify({ ...defaultClusterConfig, nodes });
  await page.addInitScript((text) => window === top && localStorage.setItem('drydock/config', text), config);
  await page.goto(url);
  await page.waitForFunction(() => 'drydock' in window);
  await page.evaluate(() => window.drydock.ready);
  let good = 0;
  for (let rounds = 1; rounds * 5 <= minutes; rounds++) {
    if ((await shell(page, hurriedRound, 300)).includes('successfully rolled out')) good++;
    await page.evaluate(() => window.drydock.cluster?.clock.fastForward(300_000));
    if (rounds % 3 === 0) tell(rounds * 5, rounds * 50, good, rounds);
  }
}

const profile = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
const build = { outDir: process.env['DOCS_DIST'] ?? 'dist' };
const server = await preview({ logLevel: 'error', build, preview: { port: 0, host: '127.0.0.1' } });
const browser = await chromium.launchPersistentContext(profile, { executablePath: chromiumPath, args: chromiumArgs });
try {
  const tell: Tell = (minute, pods, good, rounds) => {
    const { memory } = usage(browserPid(profile));
    console.log(`minute ${minute}: ${memory.toFixed(0)} MiB, ${pods} pods, ${good} of ${rounds} rounds went well`);
  };
  const soak = process.argv.includes('--hurried') ? hurried : inRealTime;
  await soak(await browser.newPage(), server.resolvedUrls?.local[0] as string, tell);
} finally {
  await browser.close();
  await server.close();
  rmSync(profile, { recursive: true, force: true });
}
