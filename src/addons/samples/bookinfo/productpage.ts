// A stand-in for Bookinfo's productpage. Signing in adds the header end-user to its calls.

import { readText } from '../../../base/lib/http/body.ts';
import {
  type HttpHeaders,
  type HttpResponse,
  jsonResponse,
  pathOf,
  queryOf,
  textResponse,
} from '../../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../../base/lib/http/server.ts';
import type { Program } from '../../addon.ts';
import { indexPage, product, productPage, unavailable } from './pages.ts';
import { type Messages, port, serviceCaller } from './services.ts';

const timeoutMs = 3000;
const maxFormBytes = 4096;
const productPath = /^\/api\/v1\/products\/(?<id>\w+)(?:\/(?<service>reviews|ratings))?$/;
const sessionCookie = /(?:^|[;,] *)(?<cookie>session=[^;,]*)/;
const controlCharacters = /\p{Cc}/gu;

export const runProductPage: Program = async (_, host) => {
  const call = serviceCaller(host);
  if (Number(host.env.FLOOD_FACTOR)) host.log('Warning: FLOOD_FACTOR has no effect in Drydock');

  /** Retries a failed call to reviews once, as upstream does. Istio's "Request Timeouts" task relies on that. */
  async function get<Service extends keyof Messages>(service: Service, id: string, headers: HttpHeaders) {
    const result = await call(service, id, headers, timeoutMs);
    if (!result.value && service === 'reviews') return call(service, id, headers, timeoutMs);
    return result;
  }

  async function route(request: ServerRequest): Promise<HttpResponse> {
    const { headers } = request;
    const path = pathOf(request);
    const user = userOf(headers);
    // As upstream, only the session sets this header.
    headers.delete('end-user');
    if (user) headers.set('end-user', user);
    if (path === '/' || path === '/index.html') return indexPage(user);
    if (path === '/productpage') {
      return productPage(user, await get('details', '0', headers), await get('reviews', '0', headers));
    }
    if (path === '/login') return signIn(request);
    if (path === '/logout') return redirectWithSession('; Max-Age=0');
    if (path === '/api/v1/products') return jsonResponse(200, [product]);
    const { id, service = 'details' } = productPath.exec(path)?.groups ?? {};
    if (!id) return textResponse(404, 'Not found: try /productpage\n');
    const { status, value } = await get(service as keyof Messages, id, headers);
    return jsonResponse(status, value ?? { error: unavailable(service) });
  }

  await serveHttp(host, port, async (request) => {
    if (pathOf(request) === '/health') return textResponse(200, 'productpage is healthy');
    const response = await route(request);
    host.log(`${request.info.source.ip} "${request.method} ${request.target} ${request.version}" ${response.status}`);
    return response;
  });
  host.log(`productpage is listening on port ${port}`);
};

function userOf(headers: HttpHeaders): string {
  const cookie = sessionCookie.exec(headers.get('cookie') ?? '')?.groups?.cookie;
  const user = new URLSearchParams(cookie).get('session') ?? '';
  return user.replace(controlCharacters, '').trim();
}

async function signIn(request: ServerRequest): Promise<HttpResponse> {
  if (request.method !== 'POST') return textResponse(405, 'Method Not Allowed\n', { allow: 'POST' });
  const form = new URLSearchParams(await readText(request, maxFormBytes));
  return redirectWithSession(encodeURIComponent(form.get('username') ?? queryOf(request).get('username') ?? ''));
}

const redirectWithSession = (value: string) =>
  textResponse(302, '', { location: '/productpage', 'set-cookie': `session=${value}; HttpOnly; Path=/` });
