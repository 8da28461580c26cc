// Writes the API server's audit log in its container, and rotates it. Whatever the flags allow, it keeps 4 MiB and
// 8 MiB of backups: a node's /var is in memory, and its /etc is in the browser's storage.

import { absolute, dirname } from '../../base/files/path.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { klog } from '../../kubernetes/api/util/klog.ts';
import type { ApiServerConfig } from '../../kubernetes/apiserver/config.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';

const mebibyte = 2 ** 20;
const maxLogBytes = 4 * mebibyte;
const maxBackupBytes = 8 * mebibyte;
const day = 86_400_000;

const standardStreams = ['-', '/dev/stdout', '/dev/stderr'];
const optionalExtension = /(\.[^./]*)?$/;
const timestampInFileName = /-[\d-]{10}T[\d-]{8}\.\d{3}(?!.*\/)/;

/** Such as audit-2027-01-02T15-04-05.000.log. These paths sort by time. */
function backupPath(file: string, time: number): string {
  const date = new Date(Math.max(time, 0));
  const timestamp = date.toISOString().replace('Z', '').replaceAll(':', '-');
  return file.replace(optionalExtension, (extension) => `-${timestamp}${extension}`);
}

function openError({ clock }: ContainerHost, path: string, reason: string): Error {
  const error = `ensureLogFile: open ${path}: ${reason}`;
  return new Error(klog(clock, 'E', 'run.go', `"command failed" err=${JSON.stringify(error)}`));
}

/** Returns a function that takes whole lines. A hollow container discards them outside its volumes. */
export async function openAuditLog(
  host: ContainerHost,
  files: NodeFiles,
  options: NonNullable<ApiServerConfig['audit']>,
) {
  const { path, maxAge, maxBackups, maxSize } = options;
  if (standardStreams.includes(path)) return (lines: string) => host.log(lines.trimEnd());
  const file = host.nodePath?.(absolute(path, '/'));
  if (!file) return undefined;

  const existing = await files.stat(file);
  if (existing?.type === 'directory' || path.endsWith('/')) throw openError(host, path, 'is a directory');
  const append = host.appender?.(absolute(path, '/'));
  if (!append) throw openError(host, path, 'read-only file system');

  const isBackup = (name: string) => name !== file && name.replace(timestampInFileName, '') === file;
  const removeOldBackups = async () => {
    const siblings = await files.list(dirname(file));
    const newestFirst = siblings.filter((each) => isBackup(each.path)).reverse();
    const oldest = backupPath(file, host.clock.now() - maxAge * day);
    let total = 0;
    for (const [i, backup] of newestFirst.entries()) {
      total += backup.size;
      if (i >= maxBackups || backup.path < oldest || total > maxBackupBytes) await files.remove(backup.path);
    }
  };

  // The file is copied and truncated, so it stays open.
  const rotate = async () => {
    const content = await files.read(file).finally(() => files.write(file, '', 0o600));
    if (content) await files.write(backupPath(file, host.clock.now()), content, 0o600);
    await removeOldBackups();
  };

  await removeOldBackups();
  let size = existing?.size ?? 0;
  const report = ({ message }: Error) => host.log(klog(host.clock, 'E', 'audit-log', `Cannot write: ${message}`));
  return async (lines: string) => {
    const bytes = toBytes(lines);
    const isFull = size + bytes.length > Math.min(maxSize * mebibyte, maxLogBytes);
    if (isFull) size = 0;
    size += bytes.length;
    if (isFull) await rotate().catch(report);
    await append(bytes).catch(report);
  };
}
