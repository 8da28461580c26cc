// Schedules preloading Monaco. On few cores it waits, so as not to slow down cluster startup.

import { hasFewCores } from '../../state/few-cores.ts';
import { pause } from '../../state/page-time.ts';

const pollIntervalMs = 250;
const requiredIdleMs = 750;
const timeoutMs = 10_000;

export async function scheduleMonacoPreload(isClusterAtRest: () => boolean): Promise<void> {
  let waitedMs = 0;
  let idleMs = 0;
  do {
    await pause(pollIntervalMs);
    waitedMs += pollIntervalMs;
    idleMs = isClusterAtRest() ? idleMs + pollIntervalMs : 0;
  } while (hasFewCores() && idleMs < requiredIdleMs && waitedMs < timeoutMs);
}
