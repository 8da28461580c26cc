import { expect, test } from 'vitest';
import { unwrap, visitorHeader, wrap } from '../../kubernetes/api/endpoints/visitor.ts';
import type { RoutingContext } from '../../shell/commands/curl/route.ts';
import { Browser, type PageRequest } from './browser.ts';
import { interceptNavigation } from './navigation.ts';
import { siteOf } from './sites.ts';

const site = siteOf({ kind: 'pods', namespace: 'default', name: 'shop', port: '8080' });

/** A server that sets a cookie and redirects to `?to=`. */
function shop() {
  const requests: string[] = [];
  const fetch = async (path: string, init: RequestInit = {}) => {
    if (/\/(services|nodes|ingresses)$/.test(path)) return Response.json({ items: [] });
    const { pathname, searchParams } = new URL(path.replace(site.proxy ?? '', ''), site.origin);
    requests.push(
      [pathname, init.body ?? '-', ...unwrap(new Headers(init.headers)).map(([, value]) => value)].join(' '),
    );
    const location = searchParams.get('to');
    if (location === null) return new Response('welcome');
    return new Response('', {
      status: 302,
      headers: { location, [visitorHeader]: wrap([['set-cookie', 'who=ann; Path=/']]) },
    });
  };
  const browser = new Browser(() => ({ fetch, config: { value: { clusters: [] } } }) as unknown as RoutingContext);
  return {
    requests,
    open: (path: string, posted?: URLSearchParams) => browser.open({ url: new URL(path, site.origin), posted }, site),
  };
}

test('a form is posted once, and its cookie follows the redirect', async () => {
  const { requests, open } = shop();
  expect((await open('/login?to=/home', new URLSearchParams({ name: 'a n' }))).url.pathname).toBe('/home');
  expect(requests).toEqual(['/login name=a+n localhost:8080', '/home - who=ann localhost:8080']);
});

test.each([
  ['http://kubernetes.default/api/v1/secrets', 'is the API server'],
  ['https://elsewhere.invalid/', 'is outside the cluster'],
  ['', 'Too many redirects'],
])('a page cannot send it to "%s"', async (to, expected) => {
  const { requests, open } = shop();
  await expect(open(`/go?to=${to}`)).rejects.toThrow(expected);
  expect(requests.filter((each) => !each.startsWith('/go '))).toEqual([]);
});

test('links and forms become navigation requests, including the submit button', () => {
  const frame = document.body.appendChild(document.createElement('iframe'));
  const inner = frame.contentDocument as Document;
  inner.body.innerHTML = `<a href="../b?c=1"></a><a href="#top"></a><form action="find?old"><input name="action" value="x y">
    <button></button><button name="do" value="it" formmethod="POST" formaction="/save"></button></form>`;
  const terminalRequests: PageRequest[] = [];
  interceptNavigation(inner, new URL('http://shop/a/'), (pageRequest) => terminalRequests.push(pageRequest));
  for (const each of inner.querySelectorAll<HTMLElement>('a, button')) each.click();
  frame.remove();
  expect(terminalRequests.map(({ url, posted = '-' }) => `${url} ${posted}`)).toEqual([
    'http://shop/b?c=1 -',
    'http://shop/a/find?action=x+y -',
    'http://shop/save action=x+y&do=it',
  ]);
});
