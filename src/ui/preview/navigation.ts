// Intercepts link clicks and form submissions, and passes them to the preview.

import type { PageRequest } from './browser.ts';

/**
 * @param shown the document's URL
 * @returns a function that submits a form without firing an event, like form.submit()
 */
export function interceptNavigation(
  document: Document,
  shown: URL,
  go: (pageRequest: PageRequest) => void,
): (form: HTMLFormElement) => void {
  const resolve = (link: string) => (URL.canParse(link, shown) ? new URL(link, shown) : undefined);
  const send = (form: HTMLFormElement, submitter: HTMLElement | null = null) => {
    const attribute = (name: string) => submitter?.getAttribute(`form${name}`) ?? form.getAttribute(name) ?? '';
    const url = resolve(attribute('action'));
    if (!url) return;
    const data = new FormData(form, submitter);
    const texts = new URLSearchParams(
      [...data].map(([name, value]) => [name, typeof value === 'string' ? value : value.name]),
    );
    if (attribute('method').toLowerCase() === 'post')
      go({ url, posted: attribute('enctype').toLowerCase() === 'multipart/form-data' ? data : texts });
    else go({ url: new URL(`?${texts}`, url) });
  };
  // Listeners on the window run after the page's own, which may already have handled the event.
  const view = document.defaultView;
  view?.addEventListener('click', (event) => {
    const link = (event.target as Element).closest?.('a[href], area[href]')?.getAttribute('href');
    if (typeof link !== 'string' || event.defaultPrevented || /^\s*javascript:/i.test(link)) return;
    event.preventDefault();
    const url = resolve(link);
    if (link.startsWith('#')) document.getElementById(link.slice(1))?.scrollIntoView();
    else if (url) go({ url });
  });
  view?.addEventListener('submit', (event) => {
    if (event.defaultPrevented) return;
    event.preventDefault();
    send(event.target as HTMLFormElement, event.submitter);
  });
  return send;
}
