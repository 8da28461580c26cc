import type { Attachment } from 'svelte/attachments';
import { on } from 'svelte/events';

/**
 * Keeps a part of the diagram in view while it does not fit its scrolling parent, until the user uses it. The
 * workloads are shown by scrolling past the control plane, but never past the nodes' names.
 */
export const scrollToSubject =
  (part: 'control plane' | 'workloads'): Attachment<Element> =>
  (content) => {
    const viewport = content.parentElement;
    const nodes = content.querySelector('.docks');
    if (!viewport || !nodes) return;
    const topOf = (element: Element) => element.getBoundingClientRect().top;
    const observer = new ResizeObserver(() => {
      viewport.scrollTop = part === 'workloads' ? topOf(nodes) - topOf(content) : 0;
    });
    observer.observe(content);
    observer.observe(viewport);
    // Scroll events cannot tell the user from the browser, which clamps the position whenever the diagram shrinks.
    const listeners = ['wheel', 'pointerdown', 'keydown'].map((type) =>
      on(viewport, type, () => observer.disconnect(), { passive: true }),
    );
    return () => {
      observer.disconnect();
      for (const remove of listeners) remove();
    };
  };
