// Windows refuses to replace or move what another process has open, such as a file that the server is sending to the
// page or that a virus scanner is reading.

import { renameSync } from 'node:fs';

/** `renameSync`, which on Windows retries for up to ten seconds. */
export function renameWhenClosed(from, to) {
  for (let retries = process.platform === 'win32' ? 100 : 0; ; retries--) {
    try {
      return renameSync(from, to);
    } catch (error) {
      if (retries === 0 || !['EPERM', 'EACCES', 'EBUSY'].includes(error.code)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    }
  }
}
