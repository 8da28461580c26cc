// Polyfills cookies and storage for a page in the frame, where the browser's own APIs throw.

/** An attribute that deletes a cookie: a Max-Age of zero or less, or an expiry in the 1900s. */
const expiredAttribute = /;\s*(max-age=(0|-)|expires=[^;]*\b19\d\d\b)/i;

/** Polyfills document.cookie, passing writes to `set`. Returns a function that updates it after a response. */
export function installCookies(first: string, set: (text: string) => void): (cookies: string) => void {
  let cookies = first;
  const nameOf = (pair: string) => pair.split('=')[0]?.trim();
  Object.defineProperty(document, 'cookie', {
    get: () => cookies,
    set(written: unknown) {
      const text = String(written);
      set(text);
      const [pair = ''] = text.split(';');
      const pairs = cookies.split('; ').filter((each) => each !== '' && nameOf(each) !== nameOf(pair));
      if (!expiredAttribute.test(text)) pairs.push(pair.trim());
      cookies = pairs.join('; ');
    },
  });
  return (now) => {
    cookies = now;
  };
}

/** localStorage and sessionStorage, for as long as the page is shown. */
export function installStorage(): void {
  for (const name of ['localStorage', 'sessionStorage']) {
    // As in Storage, items are own properties and methods are on the prototype.
    const methods = {
      getItem: (key: string) => (Object.hasOwn(items, key) ? String(items[key]) : null),
      setItem: (key: string, value: unknown) => {
        items[key] = String(value);
      },
      removeItem: (key: string) => {
        delete items[key];
      },
      clear: () => {
        for (const key of Object.keys(items)) delete items[key];
      },
      key: (index: number) => Object.keys(items)[index] ?? null,
      get length() {
        return Object.keys(items).length;
      },
    };
    const items: Record<string, unknown> = Object.create(methods);
    Object.defineProperty(window, name, { value: items });
  }
}
