// Downloads for the nodes' package mirror: from the public registries, or from the mirrors that replace them.

import {
  debianArchive,
  packageRefusal,
  packageRegistries,
  sourceHeader,
} from '../../../base/lib/http/package-registries.ts';
import type { Mirror } from './mirrors.ts';
import { createOutboundFetch, type OutboundFetch, type OutboundOptions } from './outbound-fetch.ts';

/** A Python index keeps its files outside its own path. */
const pythonFile = /\.(whl|zip|tgz|tar\.\w+)$/;

/** --allow does not apply to packages, but a registry can be named as its own mirror. */
function advice({ origin }: URL): string {
  const registry = Object.entries(packageRegistries).find(([, index]) => new URL(index).origin === origin);
  return registry
    ? `start Drydock with --registry-mirror=${registry.join('=')} to allow it`
    : 'start Drydock with --registry-mirror, and name a mirror that serves files from its own host';
}

export function createPackageFetch(options: OutboundOptions, mirrors: readonly Mirror[]): OutboundFetch {
  // As in the image build, a mirror that the user names also replaces Debian's archive.
  const indexes = [...Object.entries(packageRegistries), ['debian', debianArchive]];
  const replacements = indexes.flatMap(([name, index]) => {
    const mirror = mirrors.find(({ registry }) => registry === name);
    return mirror ? { from: `${index}/`, to: new URL(`${mirror.url}/`) } : [];
  });
  const isOnMirror = ({ href, origin, pathname }: URL) =>
    replacements.some(({ to }) => href.startsWith(to.href) || (origin === to.origin && pythonFile.test(pathname)));
  const get = createOutboundFetch({
    ...options,
    allow: replacements.map(({ to }) => to.host),
    advice,
    // A mirror may redirect to its CDN, which must be a public address.
    refusal: (url, first) => (isOnMirror(first) ? packageRefusal(first, [first.origin]) : packageRefusal(url)),
  });
  return async (url, headers, maxBytes, signal) => {
    const replacement = replacements.find(({ from }) => url.startsWith(from));
    const source = replacement ? replacement.to.href + url.slice(replacement.from.length) : url;
    const anonymous = new Headers(headers);
    anonymous.delete('authorization');
    const response = await get(source, anonymous, maxBytes, signal);
    response.headers.set(sourceHeader, new URL(source).href);
    return response;
  };
}
