// A cookie jar and curl's tab-separated cookie file format.

import { Cookie, CookieJar } from 'tough-cookie';
import { cookiesOf } from './request.ts';

const httpOnlyMark = '#HttpOnly_';
const flag = (value: unknown) => (value ? 'TRUE' : 'FALSE');

export class Cookies {
  readonly #jar = new CookieJar(undefined, { rejectPublicSuffixes: false });

  /** Skips lines that are not cookies. */
  constructor(file = '') {
    for (const line of file.split(/\r?\n/)) {
      const [host = '', includesSubdomains, path = '/', secure, seconds, key, value = ''] = line
        .replace(httpOnlyMark, '')
        .split('\t');
      if (key === undefined || host.startsWith('#')) continue;
      const cookie = new Cookie({
        key,
        value,
        path,
        domain: host.replace(/^\./, ''),
        hostOnly: includesSubdomains !== 'TRUE',
        secure: secure === 'TRUE',
        httpOnly: line.startsWith(httpOnlyMark),
        expires: Number(seconds) > 0 ? new Date(Number(seconds) * 1000) : 'Infinity',
      });
      void this.#jar.store.putCookie(cookie);
    }
  }

  /** The Cookie header for a request; empty if there is none. */
  for(url: URL): string {
    return this.#jar.getCookieStringSync(url.href);
  }

  /** The cookies that scripts can read, which excludes HttpOnly ones. */
  forScripts(url: URL): string {
    return this.#jar.getCookieStringSync(url.href, { http: false });
  }

  setByScript(cookie: string, url: URL): void {
    this.#jar.setCookieSync(cookie, url.href, { http: false, ignoreError: true });
  }

  keep(response: Response, url: URL): void {
    for (const cookie of cookiesOf(response)) this.#jar.setCookieSync(cookie, url.href, { ignoreError: true });
  }

  async file(): Promise<string> {
    const alive = (await this.#jar.store.getAllCookies()).filter((cookie) => cookie.TTL() > 0);
    const lines = alive.map((cookie) => {
      const { httpOnly, hostOnly, domain, path, secure, key, value } = cookie;
      const host = `${httpOnly ? httpOnlyMark : ''}${hostOnly ? '' : '.'}${domain}`;
      const seconds = cookie.isPersistent() ? Math.floor((cookie.expiryTime() ?? 0) / 1000) : 0;
      return `${[host, flag(!hostOnly), path, flag(secure), seconds, key, value].join('\t')}\n`;
    });
    return `# Netscape HTTP Cookie File\n\n${lines.join('')}`;
  }
}
