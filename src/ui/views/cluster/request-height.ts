import type { Attachment } from 'svelte/attachments';
import type { Layout } from '../../state/layout.svelte.ts';
import { later } from '../../state/page-time.ts';

/** Pods come and go during a rollout, so space is returned only after this many milliseconds. */
const shrinkDelay = 4000;

/** Requests enough height for the cluster pane to show this element, whose parent scrolls, without its spacers. */
export const requestHeight =
  (layout: Layout): Attachment<Element> =>
  (content) => {
    const viewport = content.parentElement;
    const pane = content.closest('[data-pane]');
    if (!viewport || !pane) return;
    const heightOf = (element: Element) => element.getBoundingClientRect().height;
    const spacers = [...content.querySelectorAll(':scope > .spacer')];
    let cancel = () => {};
    const observer = new ResizeObserver(() => {
      const natural = spacers.reduce((height, spacer) => height - heightOf(spacer), heightOf(content));
      const needed = natural && Math.ceil(natural + heightOf(pane) - heightOf(viewport));
      cancel();
      const isShrinking = needed && needed < layout.viewHeight;
      cancel = later(isShrinking ? shrinkDelay : 0, () => {
        layout.viewHeight = needed;
      });
    });
    for (const element of [content, viewport, ...spacers]) observer.observe(element);
    return () => {
      observer.disconnect();
      cancel();
      layout.viewHeight = 0;
    };
  };
