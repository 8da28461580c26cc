// Debian's mirrors drop a release at the end of its support. The image build has the same fallback (apt-config.ts).

import type { OutboundFetch } from '../../image-store/outbound-fetch.ts';
import { messageOf } from '../../lib/errors.ts';
import { debianArchive, packageRegistries } from '../../lib/http/package-registries.ts';

/** Requests from Debian's archive each file that the mirror does not have, since a release is removed in stages. */
export function withDebianArchive(fetch: OutboundFetch): OutboundFetch {
  const { debian } = packageRegistries;
  return async (url, headers, options) => {
    const response = await fetch(url, headers, options);
    if (response.status !== 404 || !url.startsWith(`${debian}/`)) return response;
    await response.body?.cancel();
    return fetch(debianArchive + url.slice(debian.length), headers, options).catch((error) => {
      throw new Error(`it lacks the file, and ${new URL(debianArchive).host} is unreachable: ${messageOf(error)}`);
    });
  };
}
