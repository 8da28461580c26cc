// Whether the page is a live figure (`?figure`), which must not even read the visitor's storage.
//
// Several modules read settings when they are imported, so src/page.ts imports this one first. They then behave as in a
// browser that blocks storage.

export const isFigure = new URLSearchParams(globalThis.location?.search).has('figure');

function refuse(): never {
  throw new Error('a figure has no storage');
}

if (isFigure)
  for (const name of ['localStorage', 'sessionStorage']) Reflect.defineProperty(globalThis, name, { get: refuse });
