// Preserves keyboard focus. A temporarily disabled element gets it back; if an element is hidden or removed, the
// nearest control gets it.
//
// Browsers would move it to the body. Pointer users and users who have moved the focus are unaffected.

import { tick } from 'svelte';
import { later } from '../state/page-time.ts';

const settleMs = 50;
const retryMs = 100;
const maxRetries = 50;

const focusable =
  'button:not(:disabled), a[href], input:not(:disabled), select:not(:disabled), textarea, summary, [tabindex="0"]';

/** Text inputs. Focus never moves from a button to one, where it would swallow keyboard shortcuts. */
const textInputs = 'input:not([type="checkbox"]), select, textarea, [role="textbox"]';

const isShown = (element: Element) => element.isConnected && element.checkVisibility({ visibilityProperty: true });
const isFocusLost = () => document.activeElement === document.body;

/** Follows the focus of the whole page. Returns a function that ends it. */
export function preserveFocus(): () => void {
  // This module is loaded lazily, so a control may have the focus already.
  let usesKeyboard = document.querySelector(':focus-visible') !== null;
  let stopWaiting = () => {};

  function onFocusIn({ target }: FocusEvent) {
    stopWaiting();
    usesKeyboard = (target as Element).matches(':focus-visible');
  }

  function onFocusOut({ target, relatedTarget }: FocusEvent) {
    if (!usesKeyboard || relatedTarget || !document.hasFocus()) return;
    const from = target as HTMLElement;
    const ancestry = ancestryOf(from);
    const isDisabled = from.matches(':disabled');
    const settle = (tries: number) => {
      if (!isFocusLost()) return;
      if (isShown(from)) {
        if (isDisabled) refocusWhenEnabled(from);
        return;
      }
      const replacement = nearest(ancestry, from.matches(textInputs));
      if (replacement) replacement.focus();
      // The replacement may still be loading.
      else if (tries > 0) stopWaiting = later(retryMs, () => settle(tries - 1));
    };
    // Let the component that removed it set the focus first.
    stopWaiting = later(settleMs, () => settle(maxRetries));
  }

  /** Refocuses a button once it is enabled again. */
  function refocusWhenEnabled(to: HTMLElement) {
    const observer = new MutationObserver(refocus);
    stopWaiting = () => observer.disconnect();
    observer.observe(to, { attributeFilter: ['disabled'] });
    refocus();
    function refocus() {
      if (to.matches(':disabled')) return;
      stopWaiting();
      if (isFocusLost()) to.focus();
    }
  }

  document.addEventListener('focusin', onFocusIn);
  document.addEventListener('focusout', onFocusOut);
  return () => {
    stopWaiting();
    document.removeEventListener('focusin', onFocusIn);
    document.removeEventListener('focusout', onFocusOut);
  };
}

/**
 * For a handler that removes its own button. `preserveFocus` does not cover a click, or a removal right after
 * `confirm()`, when the window may not have the focus back yet. If the button is not removed at once, `removal` resolves
 * when it has been.
 */
export async function passFocusOn({ currentTarget }: Event, removal?: Promise<void>): Promise<void> {
  const ancestry = ancestryOf(currentTarget as Element);
  // The first wait lets the handler finish, and the second lets its change render.
  await removal;
  await tick();
  if (isFocusLost()) nearest(ancestry, false)?.focus();
}

/** Ancestors and child indexes. They are recorded in advance, because a removed element has none. */
function ancestryOf(element: Element): [Element, number][] {
  const ancestry: [Element, number][] = [];
  for (let each = element; each.parentElement; each = each.parentElement)
    ancestry.push([each.parentElement, [...each.parentElement.children].indexOf(each)]);
  return ancestry;
}

function nearest(ancestry: readonly [Element, number][], allowsTextInputs: boolean): HTMLElement | undefined {
  for (const [ancestor, childIndex] of ancestry) {
    // Not `isShown`, which is false for a wrapper with `display: contents`, such as TabScope.
    if (!ancestor.isConnected) continue;
    const all = [...ancestor.querySelectorAll<HTMLElement>(focusable)].filter(
      (each) => isShown(each) && (allowsTextInputs || !each.matches(textInputs)),
    );
    // A narrow window now shows another pane, which may come before this one in the document.
    if (ancestor.matches('main, main > :only-child')) return all[0];
    const found =
      all.find((each) => [...ancestor.children].findIndex((child) => child.contains(each)) >= childIndex) ?? all.at(-1);
    if (found) return found;
  }
  return undefined;
}
