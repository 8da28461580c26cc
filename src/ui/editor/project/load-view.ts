// Shows a lazily loaded view. A hidden field has the focus meanwhile, so that keys reach the view and never the file.

import { flushSync } from 'svelte';

/** `show` must move the focus into the view. It is not called after Escape. */
export async function loadView<View>(module: Promise<{ default: View }>, show: (view: View) => void): Promise<void> {
  const previous = document.activeElement as HTMLElement;
  const field = document.body.appendChild(document.createElement('input'));
  const keys: KeyboardEvent[] = [];
  // On a phone, the field must neither open the keyboard nor make the page zoom in.
  Object.assign(field, { ariaLabel: 'Loading', inputMode: 'none', style: 'position:fixed;top:-99px;font-size:16px' });
  field.onkeydown = (event) => {
    event.stopPropagation();
    const isCtrlP = event.key === 'p' && (event.ctrlKey || event.metaKey);
    if (event.key === 'Tab' || isCtrlP) event.preventDefault();
    // Enter or Escape ends the input, so later keys are dropped.
    if (!field.readOnly) keys.push(event);
    field.readOnly ||= event.key === 'Enter' || event.key === 'Escape';
  };
  field.focus();
  const loaded = await module.finally(() => {
    // A dialog returns the focus to the element that had it when the dialog opened.
    if (document.activeElement === field) previous.focus();
    field.remove();
  });
  if (keys.at(-1)?.key === 'Escape') return;
  const outside = document.activeElement;
  show(loaded.default);
  flushSync();
  const target = document.activeElement!;
  // A dialog that opened in the meantime keeps the focus.
  if (target === outside) return;
  if (target instanceof HTMLInputElement) {
    target.value = field.value;
    target.dispatchEvent(new Event('input', { bubbles: true }));
  }
  for (const key of keys) target.dispatchEvent(new KeyboardEvent('keydown', key));
}
