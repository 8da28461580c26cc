// The preview's way to a page: finds where an address leads in the cluster, keeps cookies, follows redirects.
//
// Invariant: it asks servers in pods only. Neither the world outside nor the API server, where it would be the administrator, is asked, whatever a page links to.

import { routeTo, type Surroundings } from '../../kubectl/shell/addresses.ts';
import { Cookies } from '../../kubectl/shell/cookies.ts';
import { multipart, redirectOf, visit } from '../../kubectl/shell/visit.ts';
import type { Site } from './sites.ts';

export interface Wish {
  url: URL;
  /** Left out: a GET. */
  posted?: URLSearchParams | FormData | undefined;
}

const mostRedirects = 20;

export class Browser {
  readonly #cookies = new Cookies();
  readonly #io: () => Surroundings;

  constructor(io: () => Surroundings) {
    this.#io = io;
  }

  /** The answer at the end of all redirects, and its address. Rejects with a sentence. */
  async open({ url, posted }: Wish, site: Site): Promise<{ response: Response; url: URL }> {
    for (let redirects = 0; redirects <= mostRedirects; redirects++) {
      const response = await this.#ask({ url, posted }, site);
      const to = redirectOf(response, url);
      if (!to) return { response, url };
      await response.body?.cancel();
      url = new URL(to);
      if (response.status < 307) posted = undefined;
    }
    throw new Error(`${url.host} has sent you on ${mostRedirects} times, and there is no end to it.`);
  }

  async #ask({ url, posted }: Wish, site: Site): Promise<Response> {
    const io = this.#io();
    const path =
      site.proxy && url.origin === site.origin ? site.proxy + url.pathname + url.search : await pathTo(url, io);
    const headers = new Headers({ accept: 'text/html,*/*;q=0.8', 'user-agent': 'Mozilla/5.0 (Drydock preview)' });
    const cookies = this.#cookies.for(url);
    if (cookies) headers.set('cookie', cookies);
    if (url.username) headers.set('authorization', `Basic ${btoa(unescape(`${url.username}:${url.password}`))}`);
    const sent =
      posted instanceof FormData
        ? await multipart(posted)
        : posted && { type: 'application/x-www-form-urlencoded', body: `${posted}` };
    if (sent) headers.set('content-type', sent.type);
    const response = await visit(io.fetch, path, url, { headers, ...(sent && { method: 'POST', body: sent.body }) });
    this.#cookies.keep(response, url);
    return response;
  }
}

async function pathTo(url: URL, io: Surroundings): Promise<string> {
  const route = /^https?:$/.test(url.protocol) ? await routeTo(url, url.host, io) : { outside: true };
  if ('problem' in route) throw new Error(route.problem.replace(/^\(\d+\) /, ''));
  if ('outside' in route)
    throw new Error(`${url.href} is outside the cluster. The preview shows only what pods serve.`);
  if (route.direct) throw new Error(`${url.host} is the API server. Ask it in the terminal, with kubectl or curl.`);
  return route.path;
}
