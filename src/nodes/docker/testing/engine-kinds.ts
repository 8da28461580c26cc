// The Docker Engines that tests can run on. DRYDOCK_TEST_ENGINE chooses one.

import { existsSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory } from '../../../../scripts/lib/browsers.ts';
import { unpackDebian } from '../../../../scripts/lib/unpack-debian.ts';
import { lockFolder } from '../../../base/lib/testing/lock-folder.ts';

/** The installed engine (20.10 on Debian 12), and the one in Debian sid with each image store. */
export const engineKinds = ['installed', 'sid-classic', 'sid-containerd'] as const;
export type EngineKind = (typeof engineKinds)[number];

const sidDirectory = join(cacheDirectory, 'docker-sid');
const maxAgeMs = 7 * 24 * 60 * 60 * 1000;

function parseEngineKind(text: string): EngineKind {
  const kind = engineKinds.find((each) => each === text);
  if (!kind) throw new Error(`the test engine must be one of ${engineKinds.join(', ')}, not "${text}"`);
  return kind;
}

export const chosenEngine = (): EngineKind => parseEngineKind(process.env['DRYDOCK_TEST_ENGINE'] || 'installed');

/** Returns dockerd's PATH and daemon.json. Fetches sid's engine into the cache if needed. */
export function prepareEngine(kind: EngineKind): { path: string; settings: object } {
  const path = process.env['PATH'] ?? '';
  if (kind === 'installed') return { path, settings: {} };
  fetchSidEngine();
  return {
    path: [join(sidDirectory, 'usr/sbin'), join(sidDirectory, 'usr/bin'), path].join(':'),
    settings: { features: { 'containerd-snapshotter': kind === 'sid-containerd' } },
  };
}

/** Does nothing if the cache has one that is less than a week old. */
function fetchSidEngine(): void {
  const unlock = lockFolder(sidDirectory);
  try {
    if (existsSync(sidDirectory) && Date.now() - statSync(sidDirectory).mtimeMs < maxAgeMs) return;
    // sid's runc needs a newer glibc than Debian 12 has, so the installed one is used.
    unpackDebian(['docker.io', 'containerd'], sidDirectory, { suite: 'sid' });
    utimesSync(sidDirectory, new Date(), new Date());
  } finally {
    unlock();
  }
}
