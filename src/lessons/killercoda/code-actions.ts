// Adds the buttons of {{exec}}, {{copy}} and {{open}} to a scenario's sanitized HTML:
//
//   <button data-keys=JSON>     types in the visible terminal; with data-on="idle", in one that runs nothing
//   <button data-copy="ls">     copies to the clipboard

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { workerNode } from './scenario.ts';

const escapeKey = '\x1b';
const ctrlC = '\x03';
/** Ctrl and a letter send the low five bits of the letter's code. */
const controlKeyMask = 0x1f;
const controlExceptNewlineAndTab = /(?![\n\t])\p{Cc}/gu;
/** Such as "{{exec interrupt}}". Captures the words between the braces. */
const leadingAnnotation = /^\{\{([\w\s-]*)\}\}/;
/** The options "t2" to "t9" name another terminal than the first. */
const otherTerminal = /^t[2-9]$/;

/** The key that a sequence such as "^C" or "^ESC" stands for. */
const controlKeyOf = (sequence: string) =>
  /^\^ESC$/i.test(sequence) ? escapeKey : String.fromCharCode(sequence.charCodeAt(1) & controlKeyMask);

function keysOf(text: string, action: string, options: string[]): string {
  if (action === 'open') return `code ${shellQuote(text)}\r`;
  if (options.includes('ctrl-seq')) return controlKeyOf(text);
  // Control characters could make the line editor run something other than what is displayed.
  const visible = text.replace(controlExceptNewlineAndTab, '');
  const command = options.includes('host2') ? `ssh ${workerNode} ${shellQuote(visible)}` : visible;
  return command.replaceAll('\n', '\r') + (options.includes('no-newline') ? '' : '\r');
}

/** Reads the annotation of a code element, and removes it from the text. */
function takeAnnotation(code: Element): string[] {
  if (code.parentElement?.tagName === 'PRE')
    return code.className.includes('+') ? code.className.split('+').slice(1) : ['copy'];
  const next = code.nextSibling;
  const match = next instanceof Text ? leadingAnnotation.exec(next.data) : null;
  const [annotation, words = ''] = match ?? [];
  if (annotation) (next as Text).deleteData(0, annotation.length);
  return words.trim().split(/\s+/);
}

export function addCodeActions(fragment: DocumentFragment): void {
  for (const code of fragment.querySelectorAll('code')) {
    const [action = '', ...options] = takeAnnotation(code).map((word) => word.toLowerCase());
    if (!/^(exec|execute|copy|open)$/.test(action)) continue;
    const text = (code.textContent ?? '').replace(/\n$/, '').replaceAll('\u00a0', ' ');
    // Nested markup could hide a part of the command.
    code.textContent = text;
    const button = document.createElement('button');
    button.type = 'button';
    button.textContent = { copy: 'Copy', open: 'Open' }[action] ?? 'Run';
    button.setAttribute('aria-label', `${button.textContent} ${text.split('\n')[0]}`);
    const interrupts = options.includes('interrupt');
    if (action === 'copy') {
      button.dataset['copy'] = text;
    } else {
      const keys = (interrupts ? ctrlC : '') + keysOf(text, action, options);
      // Encoded, because parsing HTML changes carriage returns.
      button.dataset['keys'] = JSON.stringify(keys);
    }
    if (options.some((option) => otherTerminal.test(option)) && !interrupts) button.dataset['on'] = 'idle';
    if (code.parentElement?.tagName === 'PRE') code.before(button);
    else code.after(button);
  }
}
