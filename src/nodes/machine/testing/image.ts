// The built node image, for tests that run it under Node: from public/, or undefined when it was never built.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadNodeImage, type NodeImage } from '../image.ts';

export const publicDirectory = join(import.meta.dirname, '..', '..', '..', '..', 'public');

/** Responds like a static file server for public/. */
export async function fetchPublic(path: string): Promise<Response> {
  const file = join(publicDirectory, path.split('?')[0] as string);
  if (!existsSync(file)) return new Response('not found', { status: 404, statusText: 'Not Found' });
  const type = file.endsWith('.json') ? 'application/json' : 'application/octet-stream';
  return new Response(readFileSync(file), { headers: { 'content-type': type } });
}

const notBuilt = 'the node image is not built: npm run image';
/** The reason to skip tests that need the node image, if any. */
export const noImage = !existsSync(join(publicDirectory, 'node', 'manifest.json')) && notBuilt;

export async function builtImage(): Promise<NodeImage> {
  const image = await loadNodeImage(fetchPublic);
  if (!image) throw new Error(notBuilt);
  return image;
}
