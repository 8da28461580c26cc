// Time dilation for a cluster that runs in one thread, without a page to govern it.

import { realNow } from '../scaled-clock.ts';
import { dilatedClock } from './clock.ts';
import { SlowdownPolicy } from './policy.ts';
import { followTicks } from './thread.ts';

const tickMs = 1000;
/** Time stops when a setting has not been renewed for this long. */
const tickLifetimeMs = 2 * tickMs;

/** Stops time while the process does not run, as when it is suspended or the computer sleeps. Never slows it down. */
export function stopTimeWhileSuspended(): void {
  const renew = () => {
    const real = realNow();
    dilatedClock.set({ cluster: dilatedClock.now(), real, rate: 1, until: real + tickLifetimeMs });
  };
  renew();
  // A server that fails to start must still exit.
  (setInterval(renew, tickMs) as { unref?(): void }).unref?.();
}

/** Call it before the cluster starts. Its timer keeps the thread alive until that is terminated. */
export function dilateThisThread(): void {
  const cores = 1;
  const policy = new SlowdownPolicy(cores);
  const follow = followTicks((sample) => policy.add(realNow(), sample));
  const tick = () => {
    const real = realNow();
    const setting = { cluster: dilatedClock.now(), real, rate: 1 / policy.slowdownAt(real) };
    follow({ ...setting, drift: real - Date.now(), until: real + tickLifetimeMs });
  };
  tick();
  setInterval(tick, tickMs);
}
