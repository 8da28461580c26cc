import type { Page } from '@playwright/test';
import type {} from '../../src/ui/app/automation.ts';

/** Waits until `test` holds; false if it does not within `seconds`, which stretch while the cluster's time is slowed. */
export async function eventually(
  page: Page,
  test: () => Promise<boolean>,
  seconds: number,
  intervalMs = 100,
): Promise<boolean> {
  for (let remaining = seconds * 1000; remaining > 0;) {
    const began = Date.now();
    if (await test()) return true;
    await page.waitForTimeout(intervalMs);
    const slowdown = await page.evaluate(() => window.drydock?.cluster?.clock.slowdown).catch(() => undefined);
    remaining -= (Date.now() - began) / (slowdown ?? 1);
  }
  return false;
}
