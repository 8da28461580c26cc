// Debian's kubectl 1.20, unpacked into the cache, because installing it could replace another kubectl.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory } from '../../../scripts/lib/browsers.ts';
import { unpackDebian } from '../../../scripts/lib/unpack-debian.ts';
import { messageOf } from '../../../src/base/lib/errors.ts';
import type { Found } from '../../../src/kubernetes/api/testing/conda.ts';

export function findDebianKubectl(): Found {
  const directory = join(cacheDirectory, 'kubectl-1.20');
  const path = join(directory, 'usr', 'bin', 'kubectl');
  try {
    if (!existsSync(path)) unpackDebian(['kubernetes-client'], directory);
    return { path };
  } catch (error) {
    return { missing: `Debian's kubernetes-client could not be downloaded: ${messageOf(error).split('\n', 1)[0]}` };
  }
}
