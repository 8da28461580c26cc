// Serves files that add to those of the built site or replace them, such as a course's.

import { extname } from 'node:path';

/** The content of a path such as "index.html", or undefined to serve the built site's. */
export type Overlay = (path: string) => Promise<Uint8Array | undefined>;

const contentTypes: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.webmanifest': 'application/manifest+json',
};

export async function overlayResponse(overlay: Overlay, { method, url }: Request): Promise<Response | undefined> {
  if (method !== 'GET' && method !== 'HEAD') return undefined;
  const path = new URL(url).pathname.slice(1) || 'index.html';
  const content = await overlay(path);
  if (!content) return undefined;
  return new Response(method === 'GET' ? (content as Uint8Array<ArrayBuffer>) : null, {
    headers: {
      'content-type': contentTypes[extname(path)] ?? 'application/octet-stream',
      'content-length': `${content.length}`,
    },
  });
}
