// Simulates crash damage to an OPFS log and posts what it reads back. Runs in a worker, because synchronous access
// handles exist only there.

import { openSegmentedLog } from '../../src/base/env/disk-segments.ts';
import { OpfsFolder } from '../../src/base/env/worker/opfs-folder.ts';

const openLog = (name: string) => openSegmentedLog(new OpfsFolder(encodeURIComponent(name)), 'wal');

export interface TornReport {
  /** Bytes cut off the end, 0 for none, or -1 for a byte changed in the last record, -2 for one changed before it. */
  cut: number;
  read: string[];
  next: number;
  error: string;
}

async function torn(name: string, cut: number): Promise<TornReport> {
  const log = await openLog(name);
  for (const item of ['first', 'second', 'third']) await log.append(new TextEncoder().encode(item));
  log.close();
  await new Promise((resolve) => setTimeout(resolve, 20));
  const root = await navigator.storage.getDirectory();
  const folder = await root.getDirectoryHandle(encodeURIComponent(name));
  const file = await (await folder.getFileHandle('wal.1')).createSyncAccessHandle();
  const size = file.getSize();
  if (cut > 0) file.truncate(size - cut);
  else {
    const at = cut === -1 ? size - 1 : 20;
    const byte = new Uint8Array(1);
    file.read(byte, { at });
    file.write(new Uint8Array([(byte[0] as number) ^ 1]), { at });
  }
  file.close();
  const report: TornReport = { cut, read: [], next: 0, error: '' };
  try {
    const again = await openLog(name);
    report.read = (await again.read()).map(({ data }) => new TextDecoder().decode(data));
    report.next = await again.append(new Uint8Array([1]));
    again.close();
  } catch (error) {
    report.error = error instanceof Error ? error.name : String(error);
  }
  return report;
}

/** Opens a log that is still locked, as by a terminating worker. */
async function held(name: string): Promise<TornReport> {
  const before = await openLog(name);
  await before.append(new TextEncoder().encode('first'));
  setTimeout(() => before.close(), 200);
  const log = await openLog(name);
  const read = (await log.read()).map(({ data }) => new TextDecoder().decode(data));
  const next = await log.append(new Uint8Array([1]));
  log.close();
  return { cut: 0, read, next, error: '' };
}

self.onmessage = async (event: MessageEvent<string>) => {
  const reports = [await held(`${event.data}/held`)];
  for (const cut of [1, 4, 21, -1, -2]) reports.push(await torn(`${event.data}/${cut}`, cut));
  self.postMessage(reports);
};
