// Keeps the page working while the browser translates it.
//
// Translators replace, merge, drop and reorder the nodes that Svelte holds references to. Just before the page changes
// a translated element, this module puts the original nodes back. The translator then finds new text, and translates
// it. Only the page's own changes bring back the original text, so the two cannot loop.
//
// It does not cover a translator that runs as a script of the page, or the presenter's notes window. It depends on how
// Svelte reads the DOM, so run test/browser/translation.test.ts after upgrading Svelte.

import { interceptAnchorReads, interceptSiblingReads, interceptWrites } from './dom-writes.ts';
import { Originals } from './originals.ts';

const probeText = 'This page can be translated.';
/** Edge sets this attribute on each element that it translates. */
const edgeMark = '_msttexthash';

/** Safari leaves no mark on the page, so only a change to a known text reveals it. */
function addProbe(): HTMLElement {
  const probe = Object.assign(document.createElement('div'), { className: 'visually-hidden', textContent: probeText });
  probe.setAttribute('aria-hidden', 'true');
  document.body.prepend(probe);
  return probe;
}

/** Chrome and Edge wrap translations in <font>, which the page never uses. */
const isTranslation = ({ attributeName, addedNodes }: MutationRecord) =>
  attributeName === edgeMark || addedNodes[0]?.nodeName === 'FONT';

class Guard {
  readonly #originals = new Originals();
  readonly #observer: MutationObserver;
  /** The page's writes that are in progress. They nest, because removing a node can dispatch an event. */
  #writeDepth = 0;
  #isRestoring = false;

  constructor(observer: MutationObserver) {
    this.#observer = observer;
    const beforeRead = (node: Node) => this.#update(() => this.#originals.restoreSiblings(node));
    interceptSiblingReads(beforeRead);
    interceptAnchorReads(beforeRead);
    interceptWrites((receiver, scope, args, write) => {
      if (this.#isRestoring) return write();
      this.#update(() => {
        if (scope === 'content') this.#originals.restoreContent(receiver);
        else this.#originals.restoreSiblings(receiver);
        for (const arg of args) if (arg instanceof Node) this.#originals.restoreSiblings(arg);
      });
      this.#writeDepth++;
      try {
        return write();
      } finally {
        this.#writeDepth--;
        observer.takeRecords();
      }
    });
  }

  record(changes: readonly MutationRecord[]): void {
    this.#update(() => this.#originals.record(changes));
  }

  restoreAll(): void {
    this.#update(() => this.#originals.restoreAll(document.body));
  }

  /** Runs `action` once the translator's pending changes are recorded. What it changes itself is not recorded. */
  #update(action: () => void): void {
    if (this.#isRestoring) return;
    this.#isRestoring = true;
    try {
      const pending = this.#observer.takeRecords();
      if (pending.length > 0 && this.#writeDepth === 0) this.#originals.record(pending);
      action();
    } finally {
      this.#isRestoring = false;
      this.#observer.takeRecords();
    }
  }
}

/** Until a translator appears, this only observes: its first changes can be undone only if they were recorded. */
export function guardAgainstTranslators(): void {
  const root = document.documentElement;
  const probe = addProbe();
  const isTranslated = () => root.lang !== 'en' || probe.textContent !== probeText;
  let wasTranslated = isTranslated();
  let guard: Guard | undefined;

  const observer = new MutationObserver((changes) => {
    const isTranslatedNow = isTranslated();
    if (isTranslatedNow || changes.some(isTranslation)) guard ??= new Guard(observer);
    guard?.record(changes);
    // "Show original" brings back the text that the translator saw, which can be out of date.
    if (wasTranslated && !isTranslatedNow) guard?.restoreAll();
    wasTranslated = isTranslatedNow;
  });
  observer.observe(root, { attributeFilter: ['lang'] });
  observer.observe(document.body, {
    subtree: true,
    childList: true,
    characterDataOldValue: true,
    attributeFilter: [edgeMark],
  });
  if (wasTranslated) guard = new Guard(observer);
}
