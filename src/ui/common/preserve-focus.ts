// Preserves keyboard focus. A temporarily disabled element gets it back; if an element is hidden or removed, the
// nearest control gets it.
//
// Browsers would move it to the body. Pointer users and users who have moved the focus are unaffected.

import { later } from '../state/page-time.ts';

const focusable =
  'button:not(:disabled), a[href], input:not(:disabled), select:not(:disabled), textarea, summary, [tabindex="0"]';

/** Text inputs. Focus never moves from a button to one, where it would swallow keyboard shortcuts. */
const written = 'input:not([type="checkbox"]), select, textarea, [role="textbox"]';

const isShown = (element: Element) => element.isConnected && element.checkVisibility({ visibilityProperty: true });
const isNowhere = () => document.activeElement === document.body;

/** Follows the focus of the whole page. Returns a function that ends it. */
export function preserveFocus(): () => void {
  let byKey = false;
  let stopWaiting = () => {};

  function onFocusIn({ target }: FocusEvent) {
    stopWaiting();
    byKey = (target as Element).matches(':focus-visible');
  }

  function went({ target, relatedTarget }: FocusEvent) {
    if (!byKey || relatedTarget || !document.hasFocus()) return;
    const from = target as HTMLElement;
    // Record ancestors and child indexes now, because a removed element has none.
    const ancestry: [Element, number][] = [];
    for (let each: Element = from; each.parentElement; each = each.parentElement)
      ancestry.push([each.parentElement, [...each.parentElement.children].indexOf(each)]);
    const isOff = from.matches(':disabled');
    const settle = (tries: number) => {
      if (!isNowhere()) return;
      if (isShown(from)) {
        if (isOff) comeBack(from);
        return;
      }
      const place = nearest(ancestry, from.matches(written));
      if (place) place.focus();
      // The replacement may still be loading.
      else if (tries > 0) stopWaiting = later(100, () => settle(tries - 1));
    };
    // Let the component that removed it set the focus first.
    stopWaiting = later(50, () => settle(50));
  }

  /** Refocuses a button once it is enabled again. */
  function comeBack(to: HTMLElement) {
    const observer = new MutationObserver(back);
    stopWaiting = () => observer.disconnect();
    observer.observe(to, { attributeFilter: ['disabled'] });
    back();
    function back() {
      if (to.matches(':disabled')) return;
      stopWaiting();
      if (isNowhere()) to.focus();
    }
  }

  document.addEventListener('focusin', onFocusIn);
  document.addEventListener('focusout', went);
  return () => {
    stopWaiting();
    document.removeEventListener('focusin', onFocusIn);
    document.removeEventListener('focusout', went);
  };
}

function nearest(ancestry: readonly [Element, number][], wrote: boolean): HTMLElement | undefined {
  for (const [home, place] of ancestry) {
    if (!isShown(home)) continue;
    const all = [...home.querySelectorAll<HTMLElement>(focusable)].filter(
      (each) => isShown(each) && (wrote || !each.matches(written)),
    );
    // another pane of a narrow window, perhaps before this one
    if (home.matches('main')) return all[0];
    const found =
      all.find((each) => [...home.children].findIndex((child) => child.contains(each)) >= place) ?? all.at(-1);
    if (found) return found;
  }
  return undefined;
}
