// For suites that run on Linux nodes in the release tier, and on hollow nodes otherwise. ADDON_NODES overrides this.

import { releaseOnly } from '../../../src/base/lib/testing/skip.ts';

const isLinux = process.env.ADDON_NODES ? process.env.ADDON_NODES === 'linux' : !releaseOnly;

export const tierNodes = isLinux ? 'linux' : 'hollow';

/** The reason to skip a test of such a suite that runs a process in a container. */
export const needsLinux = !isLinux && (releaseOnly ?? 'needs Linux nodes');
