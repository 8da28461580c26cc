// Links and forms of the page that is shown: what the reader does with them is asked of the preview, not of the browser.

import type { Wish } from './browser.ts';

/** `shown`: the address that the document came from. */
export function takeWishes(document: Document, shown: URL, go: (wish: Wish) => void): void {
  const resolve = (link: string) => (URL.canParse(link, shown) ? new URL(link, shown) : undefined);
  document.addEventListener('click', (event) => {
    const link = (event.target as Element).closest('a[href], area[href]')?.getAttribute('href');
    if (typeof link !== 'string') return;
    event.preventDefault();
    const url = resolve(link);
    if (link.startsWith('#')) document.getElementById(link.slice(1))?.scrollIntoView();
    else if (url && url.protocol !== 'javascript:') go({ url });
  });
  document.addEventListener('submit', (event) => {
    event.preventDefault();
    const form = event.target as HTMLFormElement;
    const said = (name: string) => event.submitter?.getAttribute(`form${name}`) ?? form.getAttribute(name) ?? '';
    const url = resolve(said('action'));
    if (!url) return;
    const data = new FormData(form, event.submitter);
    const texts = new URLSearchParams(
      [...data].map(([name, value]) => [name, typeof value === 'string' ? value : value.name]),
    );
    if (said('method').toLowerCase() === 'post')
      go({ url, posted: said('enctype').toLowerCase() === 'multipart/form-data' ? data : texts });
    else go({ url: new URL(`?${texts}`, url) });
  });
}
