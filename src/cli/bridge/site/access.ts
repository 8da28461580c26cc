// Limits the server's downloads to this machine, and to browsers that have opened the link which the server printed.
//
// The page POSTs the link's code to `access`, and gets it back as a cookie, which its workers then send as well.

import { limitRequestBody } from 'srvx/body-limit';
import { sameSecret } from './browser-auth.ts';
import { isThisMachine } from './hosts.ts';
import type { Route } from './routes.ts';

const maxCodeBytes = 100;
/** Browsers keep no cookie for longer than 400 days. */
const cookieSeconds = 400 * 24 * 60 * 60;

/** Servers on different ports of one host share their cookies. */
const cookieName = ({ url }: Request) => `drydock-access-${new URL(url).port}`;

/** Whether the server may download for this client. Without a `code`, only this machine has access. */
export function hasAccess(request: Request & { ip?: string | undefined }, code: string | undefined): boolean {
  if (isThisMachine(request.ip)) return true;
  const cookies = request.headers.get('cookie')?.split('; ') ?? [];
  return code !== undefined && cookies.some((cookie) => sameSecret(cookie, `${cookieName(request)}=${code}`));
}

/** POST access: exchanges the code for a cookie. */
export function accessRoute(code: string | undefined): Route {
  return async (request) => {
    if (new URL(request.url).pathname !== '/access' || request.method !== 'POST') return undefined;
    const given = await limitRequestBody(request, maxCodeBytes)
      .text()
      .catch(() => '');
    if (code === undefined || !sameSecret(given, code))
      return new Response('this link is not valid\n', { status: 403 });
    const cookie = `${cookieName(request)}=${code}; Path=/fetch; Max-Age=${cookieSeconds}; HttpOnly; SameSite=Strict`;
    const secure = request.url.startsWith('https:') ? '; Secure' : '';
    return new Response(null, { status: 204, headers: { 'set-cookie': cookie + secure } });
  };
}
