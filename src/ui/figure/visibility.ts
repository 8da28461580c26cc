// Lets time pass only while the figure is on screen.

import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { realNow } from '../../base/env/scaled-clock.ts';
import { repeat, suspendRepeats } from '../state/page-time.ts';

/**
 * Time stops unless it is renewed within this many ms. Figures share a thread, and this is below etcd's election
 * timeout, so one that blocks the thread causes no election in the others.
 */
const leaseMs = 600;

/** Controls dilated time, from which all of the cluster's clocks are derived. Resolves when first visible. */
export function runWhileVisible(): Promise<void> {
  return new Promise((resolve) => {
    let isOnScreen = false;
    const update = () => {
      const isVisible = isOnScreen && !document.hidden;
      const real = realNow();
      dilatedClock.set({ cluster: dilatedClock.now(), real, rate: isVisible ? 1 : 0, until: real + leaseMs });
      suspendRepeats(!isVisible);
      if (isVisible) resolve();
    };
    // Without a root, it observes the top page's viewport, even from another site.
    new IntersectionObserver((entries) => {
      isOnScreen = entries.at(-1)?.isIntersecting ?? false;
      update();
    }).observe(document.documentElement);
    document.addEventListener('visibilitychange', update);
    repeat(leaseMs / 2, update);
  });
}
