// Makes a build look like another release, without a second build.

import { readdirSync } from 'node:fs';
import type { Fault } from '../support/static-host.ts';

export const dist = process.env['E2E_DIST'] || 'dist';

/** Gives the scripts other hashes. Those of other releases are missing. */
export function asRelease(release: number): Fault {
  const hashes = new Set(readdirSync(`${dist}/assets`).map((name) => name.slice(-12)));
  const suffix = `${release}.js`;
  return async (request, next) => {
    const { url } = request;
    if (!/(\/|\.js)$/.test(url)) return next(request);
    if (url.includes('/assets/') && !url.endsWith(suffix)) return new Response('Not found', { status: 404 });
    const response = await next(new Request(url.replace(suffix, '.js')));
    if (!response.ok) return response;
    let text = await response.text();
    text = text.replace(/-[\w-]{8}\.js/g, (hash) => (hashes.has(hash) ? hash.replace('.js', suffix) : hash));
    if (url.endsWith('service-worker.js')) text = text.replace(/"name":"\w{16}"/, `"name":"release-${release}"`);
    return new Response(text, { headers: { 'content-type': response.headers.get('content-type') ?? '' } });
  };
}
