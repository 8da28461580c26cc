// Schedules preloading Monaco. On few cores it waits, so as not to slow down cluster startup.

import { hasFewCores } from '../../state/few-cores.ts';
import { pause } from '../../state/page-time.ts';

/** In ms: the poll interval, the required idle time and the timeout. */
const pollInterval = 250;
const shortestRest = 750;
const longestWait = 10_000;

export async function scheduleMonacoPreload(isClusterAtRest: () => boolean): Promise<void> {
  let [waited, rested] = [0, 0];
  do {
    await pause(pollInterval);
    waited += pollInterval;
    rested = isClusterAtRest() ? rested + pollInterval : 0;
  } while (hasFewCores() && rested < shortestRest && waited < longestWait);
}
