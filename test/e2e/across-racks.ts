import type { Page } from '@playwright/test';
import { ok, waitFor } from './drydock.ts';

/** In the racks preset, starts the pod `client` in one rack and the pod and Service `web` in the other. */
export async function runAcrossRacks(page: Page): Promise<void> {
  await waitFor(page, 'get nodes', (stdout) => stdout.match(/\sReady\s/g)?.length === 3);
  await ok(page, `run web --image=nginx --port=80 --expose --overrides='{"spec":{"nodeName":"node-3"}}'`);
  await ok(page, `run client --image=busybox --overrides='{"spec":{"nodeName":"node-1"}}' -- sleep 3600`);
  await waitFor(page, 'exec client -- wget -qO- -T 3 http://web', (stdout) => stdout.includes('nginx'));
}
