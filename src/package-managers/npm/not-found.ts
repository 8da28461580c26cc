// The npm registry's 404 has no CORS header, so on a static site an unknown name looks like a network error.

import { NoEgressError, type OutboundFetch } from '../../image-store/outbound-fetch.ts';
import { packageRegistries } from '../../lib/http/package-registries.ts';

/** A package that exists, and has a short listing. */
const probeUrl = `${packageRegistries.npm}/ms`;

/** Responds with 404 if a request fails both before and after one for a known package succeeds. */
export const detectingNotFound =
  (fetch: OutboundFetch): OutboundFetch =>
  (url, ...rest) =>
    fetch(url, ...rest).catch(async (error) => {
      if (!(error instanceof NoEgressError) || !url.startsWith(`${packageRegistries.npm}/`)) throw error;
      const probe = await fetch(probeUrl, ...rest);
      await probe.body?.cancel();
      if (!probe.ok) throw error;
      return fetch(url, ...rest).catch((again) =>
        again instanceof NoEgressError ? new Response(null, { status: 404 }) : Promise.reject(again),
      );
    });
