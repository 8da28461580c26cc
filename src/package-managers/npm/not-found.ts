// The npm registry's 404 has no CORS header, so on a static site an unknown name looks like a network error.

import { packageRegistries } from '../../base/lib/http/package-registries.ts';
import { NoEgressError, type OutboundFetch } from '../../nodes/image-store/outbound-fetch.ts';

/** A package that exists, and has a short listing. */
const probeUrl = `${packageRegistries.npm}/ms`;

/** Responds with 404 if a request fails both before and after one for a known package succeeds. */
export function detectingNotFound(fetch: OutboundFetch): OutboundFetch {
  return async (url, headers, options) => {
    try {
      return await fetch(url, headers, options);
    } catch (error) {
      const mayBeNotFound = error instanceof NoEgressError && url.startsWith(`${packageRegistries.npm}/`);
      if (!mayBeNotFound) throw error;
      const probe = await fetch(probeUrl, headers, options);
      await probe.body?.cancel();
      if (!probe.ok) throw error;
    }

    try {
      return await fetch(url, headers, options);
    } catch (error) {
      if (error instanceof NoEgressError) return new Response(null, { status: 404 });
      throw error;
    }
  };
}
