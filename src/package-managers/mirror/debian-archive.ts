// Debian's mirrors drop a release at the end of its support. The image build has the same fallback (apt-config.ts).

import { debianArchive, packageRegistries } from '../../base/lib/http/package-registries.ts';

/** Where Debian's archive would have a file of Debian's mirror; undefined for other URLs. */
export function archivedUrl(url: string): string | undefined {
  const { debian } = packageRegistries;
  return url.startsWith(`${debian}/`) ? debianArchive + url.slice(debian.length) : undefined;
}
