// The Debian archives that are searched for a package version.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import committed from '../../images/committed.json' with { type: 'json' };
import { releaseKeys } from '../../src/package-managers/apt/release-keys.ts';
import { mirrorSettings } from '../build-node-image/apt-config.ts';
import { Mirror } from '../build-node-image/mirror.ts';
import type { Origins } from './resolve.ts';

const main = { suites: ['trixie', 'bookworm'], keys: releaseKeys };
// the kernel source and the static libraries come from the Debian 12 build host, which has security updates
const security = {
  suites: ['bookworm-security'],
  keys: readFileSync(join(import.meta.dirname, 'debian-security-key.asc'), 'utf8'),
};

const snapshotHost = 'https://snapshot.debian.org';
/** The archives as they were when the committed binaries were built. */
const snapshotUrls = committed.debianSnapshots.flatMap((time) =>
  ['debian', 'debian-security'].map((name) => `${snapshotHost}/archive/${name}/${time}`),
);

/** The configured mirror, the security archive beside it, `extraUrls`, then Debian's snapshots. */
export function debianOrigins(extraUrls: string[], useSnapshots: boolean, downloads: string): Origins {
  if (!extraUrls.every((url) => /^https?:\/\//.test(url) && URL.canParse(url)))
    throw new Error('--archive must be an http or https URL');
  const settings = mirrorSettings();
  const client = (mirrors: string[], keys = '') =>
    new Mirror({ ...settings, mirrors, keys, downloads, retryDelays: [1000, 4000, 15_000] });
  const open = (mirrors: string[], { suites, keys }: typeof main) =>
    suites.map((suite) => ({ mirror: client(mirrors, keys), suite }));
  const securityMirrors = settings.mirrors.map((url) => url.replace(/(\/debian)?$/, '/debian-security'));
  const fallbacks = [...extraUrls, ...(useSnapshots ? snapshotUrls : [])];
  return {
    archives: [
      ...open(settings.mirrors, main),
      ...open(securityMirrors, security),
      ...fallbacks.flatMap((url) => open([url.replace(/\/+$/, '')], url.includes('debian-security') ? security : main)),
    ],
    snapshotService: useSnapshots ? client([snapshotHost]) : undefined,
  };
}
