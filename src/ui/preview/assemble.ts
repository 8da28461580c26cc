// Prepares a page for a sandboxed iframe. Inlines images and stylesheets through the API server's proxy, keeps links
// and forms, and inlines or removes scripts.
//
// Invariant: the result makes no network requests.

const maxInlinedPerKind = 40;

const policy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; font-src data:; form-action 'none'";

/** Fetches what a link of the page names. */
type Fetch = (link: string) => Promise<Response>;

/** A script element, an event handler attribute or a javascript: link. */
const scriptMarkup = /<script\b|\son[a-z]+\s*=|\shref\s*=\s*["']?javascript:/i;

/** Whether a page would do anything with scripts. */
export const hasScripts = (html: string): boolean => scriptMarkup.test(html);

/** Inlines a page's resources. Scripts are kept only if `base`, its URL, is given. */
export async function assemble(html: string, get: Fetch, base?: URL): Promise<string> {
  const document = new DOMParser().parseFromString(html, 'text/html');
  for (const element of document.querySelectorAll('base, iframe, object, embed, meta[http-equiv]')) element.remove();
  if (!base) {
    for (const script of document.querySelectorAll('script')) script.remove();
    for (const element of document.querySelectorAll('*'))
      for (const { name } of [...element.attributes]) if (name.startsWith('on')) element.removeAttribute(name);
  }
  const jobs: Promise<void>[] = [];
  for (const script of [...document.querySelectorAll('script[src]')].slice(0, maxInlinedPerKind)) {
    jobs.push(
      // A data URL preserves `defer` and `async`.
      dataOf(script.getAttribute('src') ?? '', get, 'text/javascript;charset=utf-8').then((data) => {
        if (data) script.setAttribute('src', data);
        else script.remove();
      }),
    );
  }
  for (const sheet of [...document.querySelectorAll<HTMLLinkElement>('link[rel~="stylesheet"][href]')].slice(
    0,
    maxInlinedPerKind,
  )) {
    jobs.push(
      textOf(sheet.getAttribute('href') ?? '', get).then((css) => {
        const style = document.createElement('style');
        style.textContent = css?.replaceAll('</', '<\\/') ?? '';
        style.media = sheet.media;
        sheet.replaceWith(style);
      }),
    );
  }
  for (const image of [...document.querySelectorAll<HTMLImageElement>('img[src]')].slice(0, maxInlinedPerKind)) {
    image.removeAttribute('srcset');
    jobs.push(
      dataOf(image.getAttribute('src') ?? '', get).then((data) => {
        if (data) image.setAttribute('src', data);
        else image.removeAttribute('src');
      }),
    );
  }
  await Promise.all(jobs);
  for (const link of document.querySelectorAll('link')) link.remove();
  document.head.prepend(
    base
      ? Object.assign(document.createElement('base'), { href: base.href })
      : Object.assign(document.createElement('meta'), { httpEquiv: 'Content-Security-Policy', content: policy }),
  );
  return `<!doctype html>${document.documentElement.outerHTML}`;
}

async function textOf(link: string, get: Fetch): Promise<string | undefined> {
  const response = await get(link).catch(() => undefined);
  return response?.ok ? response.text() : undefined;
}

async function dataOf(link: string, get: Fetch, type?: string): Promise<string | undefined> {
  if (link.startsWith('data:')) return link;
  const response = await get(link).catch(() => undefined);
  if (!response?.ok) return undefined;
  const blob = type ? new Blob([await response.arrayBuffer()], { type }) : await response.blob();
  return new Promise((resolve) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = () => resolve(undefined);
    reader.readAsDataURL(blob);
  });
}
