// The preview's browser tab: its address and history, and the page that it has loaded from a site.

import { messageOf } from '../../base/lib/errors.ts';
import { hollowNotice } from '../../kubernetes/api/helpers/emulated-node.ts';
import type { Features } from '../state/features.ts';
import { assemble, hasScripts } from './assemble.ts';
import type { Browser, PageRequest } from './browser.ts';
import type { Site } from './sites.ts';

type Dependencies = Pick<Features, 'commands' | 'lists'>;

interface HtmlPage {
  /** Without scripts. */
  html: string;
  url?: URL;
  /** The HTML with its scripts, if it has any and they can run. */
  scripted?: string | undefined;
}

interface LoadOptions {
  /** A background load: it shows no "Loading…", and is skipped while that is shown. */
  quiet?: boolean;
  /** An automatic reload, which leaves scripts running if the page is unchanged. */
  gently?: boolean;
  posted?: PageRequest['posted'];
}

const maxHistory = 50;

export class PreviewTab {
  /** The text in the address bar. */
  typed = $state('/');
  previousAddresses = $state.raw<string[]>([]);
  status = $state('');
  ok = $state(true);
  body = $state.raw<HtmlPage | { text: string } | undefined>();
  /** The error of a failed subresource or script request. */
  errorMessage = $state('');
  loading = $state(false);
  /** The last request was a GET that did not reach the site, so it should be repeated. */
  isWaiting = $state(false);
  /** Created by the first load. */
  browser = $state.raw<Browser | undefined>();
  readonly #page: Dependencies;
  readonly #site: () => Site | undefined;
  /** The current path or absolute URL. */
  #address = '/';
  #latestLoadId = 0;
  /** URLs that the user typed. */
  readonly #typedUrls = new Set<string>();

  constructor(page: Dependencies, site: () => Site | undefined) {
    this.#page = page;
    this.#site = site;
  }

  /** Discards the page and the history, for another site. */
  reset(address: string): void {
    this.#setAddress(address);
    this.previousAddresses = [];
    this.#typedUrls.clear();
    this.isWaiting = false;
    this.body = undefined;
  }

  /** Opens an address that the user typed. */
  enter(address: string): void {
    this.#typedUrls.add(address);
    this.#go(address);
  }

  /** Follows a link or submits a form. */
  follow({ url, posted }: PageRequest): void {
    this.#go(this.#addressOf(url), posted);
  }

  back(): void {
    this.#setAddress(this.previousAddresses.at(-1) ?? '/');
    this.previousAddresses = this.previousAddresses.slice(0, -1);
    void this.load();
  }

  /** Follows the page's History API calls, unless the user is typing or has requested another page. */
  moved(to: URL): void {
    if (!this.loading && this.typed === this.#address) this.#setAddress(this.#addressOf(to));
  }

  /** Shows the page again without its scripts, because their frame failed to load or navigated away. */
  dropScripts(why: 'missing' | 'left'): void {
    if (this.body && 'html' in this.body) this.body = { ...this.body, scripted: undefined };
    this.errorMessage =
      why === 'left'
        ? 'A script navigated to a URL that the preview cannot detect. Enter the URL above.'
        : 'Scripts are disabled because the preview could not load its frame from the Drydock server. Links and forms still work.';
  }

  /** Loads the current address. A failure is shown in place of the page. */
  async load({ quiet = false, gently = false, posted }: LoadOptions = {}): Promise<void> {
    const site = this.#site();
    if (!site || (quiet && this.loading)) return;
    const requested = this.#address;
    const loadId = ++this.#latestLoadId;
    if (!quiet) this.loading = true;
    let shouldRetry = false;
    try {
      if (!URL.canParse(requested, site.origin)) throw new Error(`${requested} is not a valid URL.`);
      const wanted = new URL(requested, site.origin);
      const isTyped = requested === '/' || this.#typedUrls.has(requested);
      const { Browser, UnsupportedUrlError, indented, isUnanswered, messageIn } = await import('./browser.ts');
      const visitor = this.browser ?? new Browser(() => this.#page.commands.terminalIo());
      this.browser = visitor;
      const { response, url } = await visitor.open({ url: wanted, posted, isTyped }, site).catch((error) => {
        shouldRetry = !(error instanceof UnsupportedUrlError);
        throw error;
      });
      const type = response.headers.get('content-type') ?? '';
      // The connection may break while the body is read.
      shouldRetry = true;
      const text = await response.text();
      shouldRetry = isUnanswered(response, text, site);
      if (loadId !== this.#latestLoadId) return;
      if (isTyped && url.href === wanted.href) this.#typedUrls.add(this.#addressOf(url));
      if (this.#address !== this.#addressOf(url)) this.#setAddress(this.#addressOf(url));
      this.status = `${response.status}${response.statusText ? ` ${response.statusText}` : ''}`;
      this.ok = response.ok;
      const target = this.#site()?.target;
      if (type.includes('html')) {
        if (!gently) visitor.forgetMistakes(site);
        const { html, scripted, warning } = await assemblePage(text, url, (request) => visitor.open(request, site));
        const { body } = this;
        const isUnchanged = body && 'html' in body && body.html === html && body.url?.href === url.href;
        const keepsPage = isUnchanged && !posted && (gently || !scripted);
        if (loadId === this.#latestLoadId && !keepsPage) {
          this.body = { html, url, scripted };
          this.errorMessage = warning;
        }
      } else if (target && text.includes(hollowNotice) && !response.ok) {
        const { placeholderFor } = await import('./placeholder.ts');
        if (loadId !== this.#latestLoadId) return;
        this.body = { html: placeholderFor(this.#page, target, loadId) };
        this.errorMessage = '';
        this.status = 'Placeholder';
        this.ok = true;
      } else this.body = { text: site.target.kind === 'api' ? indented(text) : messageIn(text) };
    } catch (error) {
      if (loadId !== this.#latestLoadId) return;
      this.status = 'No response';
      this.ok = false;
      this.body = { text: messageOf(error) };
    } finally {
      if (loadId === this.#latestLoadId) {
        this.loading = false;
        this.isWaiting = shouldRetry && !posted;
      }
    }
  }

  #go(to: string, posted?: PageRequest['posted']): void {
    if (to !== this.#address) this.previousAddresses = [...this.previousAddresses.slice(-maxHistory), this.#address];
    this.#setAddress(to);
    void this.load({ posted });
  }

  #setAddress(address: string): void {
    this.#address = address;
    this.typed = address;
  }

  /** A URL of the current site is shortened to its path. */
  #addressOf(url: URL): string {
    return url.origin === this.#site()?.origin && !url.username ? url.pathname + url.search : url.href;
  }
}

/** Inlines a page's subresources, each fetched once. `warning` is the first problem with one of them. */
async function assemblePage(text: string, url: URL, open: (request: PageRequest) => Promise<{ response: Response }>) {
  let warning = '';
  const page = { url, warn: (message: string) => (warning ||= message) };
  const fetched = new Map<string, Promise<Response>>();
  const get = async (link: string) => {
    const pending = fetched.get(link) ?? open({ url: new URL(link, url), page }).then((answer) => answer.response);
    fetched.set(link, pending);
    pending.catch((error) => (warning ||= messageOf(error)));
    return (await pending).clone();
  };
  const [html, scripted] = await Promise.all([
    assemble(text, get),
    hasScripts(text) ? assemble(text, get, url) : undefined,
  ]);
  return { html, scripted, warning };
}
