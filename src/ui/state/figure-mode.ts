// Whether the page is a live figure (`?figure`), which must not even read the visitor's storage.
//
// A figure never opens the learner's database. src/page.ts imports this module first, so that Web Storage behaves as in a
// browser that blocks it.

export const isFigure = new URLSearchParams(globalThis.location?.search).has('figure');

function refuse(): never {
  throw new Error('a figure has no storage');
}

if (isFigure)
  for (const name of ['localStorage', 'sessionStorage']) Reflect.defineProperty(globalThis, name, { get: refuse });
