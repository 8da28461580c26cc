// Encodes a sandbox file in a URL fragment, which browsers never send to a server.

import { base64UrlOfBytes, bytesOfBase64Url } from '../../base/lib/encoding/base64.ts';

/** In characters. Browsers accept far more, but messaging apps do not. */
export const longestLink = 30_000;
/** Beyond this, some chats and mail programs cut a link. */
export const safeLink = 2000;

const fragmentPrefix = 'sandbox=';

export async function linkTo(sandbox: Blob, page: string): Promise<string> {
  const code = base64UrlOfBytes(new Uint8Array(await sandbox.arrayBuffer()));
  return `${page.replace(/#.*/s, '')}#${fragmentPrefix}${code}`;
}

/** Decodes the sandbox in a URL fragment, if there is one. Throws if it is malformed. */
export function sandboxIn(fragment: string): Blob | undefined {
  const code = fragment.replace(/^#/, '');
  if (!code.startsWith(fragmentPrefix)) return undefined;
  try {
    return new Blob([bytesOfBase64Url(code.slice(fragmentPrefix.length))]);
  } catch {
    throw new Error('The link is damaged: it contains invalid characters.');
  }
}

export function removeLinkFromUrl(): void {
  if (location.hash.startsWith(`#${fragmentPrefix}`))
    history.replaceState(null, '', location.pathname + location.search);
}
