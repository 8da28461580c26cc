// Guards for tests of host features that Windows lacks, or grants only to administrators.

import { statSync } from 'node:fs';
import { expect } from 'vitest';
import { skipIf } from './skip.ts';

const isWindows = process.platform === 'win32';

export const needsPosix = (feature: 'symlinks' | 'Unix sockets' | 'signals' | 'POSIX error codes') =>
  skipIf(isWindows && `not applicable: ${feature} on Windows`);

/** Asserts that the file exists and, where files have modes, that only its owner can access it. */
export function expectPrivateFile(path: string): void {
  const { mode } = statSync(path);
  if (!isWindows) expect(mode & 0o777).toBe(0o600);
}
