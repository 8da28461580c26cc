// Intercepts the page's own changes to the DOM tree. Browsers translate from native code or from an isolated world,
// which has its own prototypes, so a change that does not pass through here is the translator's.

/** Whether a write changes the content of its receiver, or the children of the receiver's parent. */
type WriteScope = 'content' | 'siblings';

type Interceptor = (receiver: Node, scope: WriteScope, args: unknown[], write: () => unknown) => unknown;

const childMethods = ['before', 'after', 'remove', 'replaceWith'];
const parentMethods = ['append', 'prepend', 'replaceChildren', 'moveBefore'];
const adjacentMethods = ['insertAdjacentElement', 'insertAdjacentHTML', 'insertAdjacentText'];

const writes: [prototype: object, scope: WriteScope, members: string[]][] = [
  [Node.prototype, 'content', ['appendChild', 'insertBefore', 'removeChild', 'replaceChild', 'normalize']],
  [Node.prototype, 'content', ['textContent', 'nodeValue']],
  [Element.prototype, 'content', [...parentMethods, ...adjacentMethods, 'innerHTML']],
  [Element.prototype, 'siblings', [...childMethods, ...adjacentMethods, 'outerHTML']],
  [HTMLElement.prototype, 'content', ['innerText']],
  [DocumentFragment.prototype, 'content', parentMethods],
  [CharacterData.prototype, 'content', ['data', 'appendData', 'insertData', 'deleteData', 'replaceData']],
  [CharacterData.prototype, 'siblings', childMethods],
  [Text.prototype, 'siblings', ['splitText']],
];

/** Lasts until the page is closed. */
export function interceptWrites(interceptor: Interceptor): void {
  for (const [prototype, scope, members] of writes) {
    for (const member of members) {
      const descriptor = Object.getOwnPropertyDescriptor(prototype, member);
      // Not every browser has moveBefore.
      if (!descriptor) continue;
      const kind = descriptor.set ? 'set' : 'value';
      const native: (...args: unknown[]) => unknown = descriptor[kind];
      Object.defineProperty(prototype, member, {
        [kind](this: Node, ...args: unknown[]) {
          return interceptor(this, scope, args, () => native.apply(this, args));
        },
      });
    }
  }
}

/** Svelte finds the element that it is about to write to by reading the parent of an anchor: a text or comment node. */
export function interceptAnchorReads(beforeRead: (anchor: Node) => void): void {
  const read = Object.getOwnPropertyDescriptor(Node.prototype, 'parentNode')?.get as (this: Node) => Node | null;
  Object.defineProperty(CharacterData.prototype, 'parentNode', {
    configurable: true,
    get(this: Node) {
      beforeRead(this);
      return read.call(this);
    },
  });
}

/**
 * Svelte removes or moves a block by following `nextSibling` from its first node, before it calls any DOM method. It
 * saves the native getter when it is imported, and runs it with `call`, so this intercepts that method.
 */
export function interceptSiblingReads(beforeRead: (node: Node) => void): void {
  const read = Object.getOwnPropertyDescriptor(Node.prototype, 'nextSibling')?.get as (this: Node) => Node | null;
  Object.defineProperty(read, 'call', {
    value(node: Node) {
      beforeRead(node);
      return node.nextSibling;
    },
  });
}
