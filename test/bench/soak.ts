// npm run bench:soak: whether a page that stays open and busy grows. Pods are made, asked and deleted on its two Linux nodes all the time; every minute the memory of
// the whole browser is printed. Nothing is asserted.
//
//   npm run image && npm run build         what it opens
//   npm run bench:soak -- --minutes=480

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chromium } from '@playwright/test';
import { preview } from 'vite';
import { chromiumArgs, chromiumPath } from '../../scripts/chromium.mjs';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { nodesTakePods, shell } from '../docs/cluster.ts';
import { browserPid, usage } from './browser-usage.ts';

const minutes = wholeOption(process.argv, 'minutes', 30);

const round = `
kubectl create deployment web --image=nginx --replicas=2 && kubectl expose deployment web --port=80
kubectl run client --image=busybox -- sh -c 'trap exit TERM; sleep 9999 & wait'
kubectl rollout status deployment/web && kubectl wait --for=condition=Ready pod/client
kubectl exec client -- sh -c 'for try in 1 2 3 4 5 6 7 8 9; do wget -qO- web && break; sleep 1; done'
kubectl delete deployment/web service/web pod/client --cascade=foreground`;

const profile = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
const build = { outDir: process.env['DOCS_DIST'] ?? 'dist' };
const server = await preview({ logLevel: 'error', build, preview: { port: 0, host: '127.0.0.1' } });
const browser = await chromium.launchPersistentContext(profile, { executablePath: chromiumPath, args: chromiumArgs });
try {
  const page = await browser.newPage();
  await page.goto(server.resolvedUrls?.local[0] as string);
  await nodesTakePods(page);
  const [pid, begun] = [browserPid(profile), Date.now()];
  let [rounds, answered] = [0, 0];
  for (let minute = 0; minute <= minutes; minute++) {
    for (; Date.now() < begun + minute * 60_000; rounds++)
      if ((await shell(page, round, 300)).includes('Welcome to nginx')) answered++;
    console.log(
      `minute ${minute}: ${usage(pid).memory.toFixed(0)} MiB, ${3 * rounds} pods, ${answered} of ${rounds} rounds answered`,
    );
  }
} finally {
  await browser.close();
  await server.close();
  rmSync(profile, { recursive: true, force: true });
}
