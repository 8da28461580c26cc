// Chromium with one tab and no instrumentation. A test driver makes the page and its workers report and retain
// requests, scripts and console output, which costs memory and time that a visitor's browser does not spend.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium } from '@playwright/test';
import { WebSocket } from 'ws';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { type Usage, usage } from './browser-usage.ts';

export interface BareBrowser {
  /** Resolves once the new document exists. */
  goto(url: string): Promise<void>;
  /** Runs a function in the page. The argument and result must be JSON. */
  evaluate<A, R>(work: (argument: A) => R, argument?: A): Promise<Awaited<R>>;
  /** Polls until `test` returns true in the page. */
  waitFor(test: () => boolean): Promise<void>;
  usage(): Usage;
  /** CPU ms that the page's main thread spends during `work`, including layout and paint. */
  mainThreadTime(work: () => Promise<unknown>): Promise<number>;
  close(): Promise<void>;
}

interface CdpResponse {
  id: number;
  error?: { message: string };
  result: {
    metrics?: { name: string; value: number }[];
    result?: { value: unknown };
    exceptionDetails?: { exception?: { description: string } };
  };
}

const gone = 'the tab has crashed or was closed';

/** The page has 1440 by 900 pixels. Its profile is on disk, as a visitor's is. `cores` overrides the count it sees. */
export async function openBareBrowser(cores?: number): Promise<BareBrowser> {
  const profile = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
  const own = ['--headless', '--disable-extensions', '--disable-field-trial-config', '--disable-back-forward-cache'];
  const where = ['--window-size=1440,1040', '--remote-debugging-port=0', `--user-data-dir=${profile}`, 'about:blank'];
  const child = spawn(chromiumPath ?? chromium.executablePath(), [...chromiumArgs, ...own, ...where], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  process.once('exit', () => child.kill());
  const address = await new Promise<string>((resolve, reject) => {
    let output = '';
    child.on('error', reject).on('exit', () => reject(new Error(`Chromium ended: ${output}`)));
    child.stderr.on('data', (text) => {
      output = (output + text).slice(-2000);
      const found = /ws:\/\/([\d.:]+)\//.exec(output)?.[1];
      if (found) resolve(found);
    });
  });
  const socket = new WebSocket(await tabAt(address));
  await once(socket, 'open');
  const waiting = new Map<number, (result: Omit<CdpResponse, 'id'>) => void>();
  socket.on('message', (text) => {
    const reply = JSON.parse(String(text)) as CdpResponse & { method?: string };
    // A crashed tab stays open but never responds.
    if (reply.method === 'Inspector.targetCrashed') socket.close();
    waiting.get(reply.id)?.(reply);
    waiting.delete(reply.id);
  });
  socket.on('close', () => {
    for (const settle of waiting.values()) settle({ error: { message: gone }, result: {} });
  });
  let calls = 0;
  async function call(method: string, params: object = {}): Promise<CdpResponse['result']> {
    if (socket.readyState !== socket.OPEN) throw new Error(gone);
    const id = ++calls;
    socket.send(JSON.stringify({ id, method, params }));
    const { error, result } = await new Promise<Omit<CdpResponse, 'id'>>((resolve) => waiting.set(id, resolve));
    if (error || result.exceptionDetails)
      throw new Error(error?.message ?? result.exceptionDetails?.exception?.description);
    return result;
  }
  const evaluate: BareBrowser['evaluate'] = (work, argument) => {
    const expression = `(${work})(${JSON.stringify(argument)})`;
    return call('Runtime.evaluate', { expression, awaitPromise: true, returnByValue: true }).then(
      ({ result }) => result?.value,
    ) as never;
  };
  if (cores) await call('Emulation.setHardwareConcurrencyOverride', { hardwareConcurrency: cores });
  return {
    evaluate,
    goto: async (url) => void (await call('Page.navigate', { url })),
    async waitFor(test) {
      while (!(await evaluate(test))) await sleep(25);
    },
    usage: () => usage(child.pid as number),
    async mainThreadTime(work) {
      const read = async () =>
        Number((await call('Performance.getMetrics')).metrics?.find(({ name }) => name === 'ThreadTime')?.value) * 1000;
      await call('Performance.enable');
      const before = await read();
      await work();
      const after = await read();
      await call('Performance.disable');
      return after - before;
    },
    async close() {
      // The output closes once all of the browser's processes have exited.
      child.kill();
      await once(child, 'close');
      rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

async function tabAt(address: string): Promise<string> {
  for (; ; await sleep(100)) {
    const response = await fetch(`http://${address}/json`);
    const targets = (await response.json()) as { url: string; webSocketDebuggerUrl: string }[];
    const tab = targets.find(({ url }) => url === 'about:blank');
    if (tab) return tab.webSocketDebuggerUrl;
  }
}
