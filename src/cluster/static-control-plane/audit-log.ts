// Writes the API server's audit log in its container, and rotates it. Whatever the flags allow, it keeps 4 MiB and
// 8 MiB of backups: a node's /var is in memory, and its /etc is in the browser's storage.

import { klog } from '../../api/util/klog.ts';
import type { ApiServerConfig } from '../../apiserver/config.ts';
import type { ContainerHost } from '../../cri/hosted-container.ts';
import type { NodeFiles } from '../../cri/node-files.ts';
import { absolute, dirname } from '../../files/path.ts';
import { toBytes } from '../../lib/encoding/bytes.ts';

/** Returns a function that takes whole lines. A hollow container discards them outside its volumes. */
export async function openAuditLog(host: ContainerHost, files: NodeFiles, options: ApiServerConfig['audit'] & {}) {
  const { path, maxAge, maxBackups, maxSize } = options;
  if (/^(-|\/dev\/std(out|err))$/.test(path)) return (lines: string) => host.log(lines.trimEnd());
  const file = host.nodePath?.(absolute(path, '/'));
  if (!file) return undefined;
  let { type, size = 0 } = (await files.stat(file)) ?? {};
  const append = type !== 'directory' && !path.endsWith('/') && host.appender?.(absolute(path, '/'));
  const error = `ensureLogFile: open ${path}: ${append === false ? 'is a directory' : 'read-only file system'}`;
  if (!append) throw new Error(klog(host.clock, 'E', 'run.go', `"command failed" err=${JSON.stringify(error)}`));
  const backupAt = (time: number) =>
    file.replace(/(?=(\.[^./]*)?$)/, `-${new Date(Math.max(time, 0)).toISOString().slice(0, -1).replaceAll(':', '-')}`);
  const isBackup = (name: string) => name !== file && name.replace(/-[\d-]{10}T[\d-]{8}\.\d{3}(?!.*\/)/, '') === file;
  const removeOldBackups = async () => {
    const backups = (await files.list(dirname(file))).filter((each) => isBackup(each.path)).reverse();
    const oldest = backupAt(host.clock.now() - maxAge * 86_400_000);
    let total = 0;
    for (const [i, backup] of backups.entries()) {
      total += backup.size;
      if (i >= maxBackups || backup.path < oldest || total > 8 * 2 ** 20) await files.remove(backup.path);
    }
  };
  // The file is copied and truncated, so it stays open.
  const rotate = async () => {
    const content = await files.read(file).finally(() => files.write(file, '', 0o600));
    if (content) await files.write(backupAt(host.clock.now()), content, 0o600);
    await removeOldBackups();
  };
  await removeOldBackups();
  const report = ({ message }: Error) => host.log(klog(host.clock, 'E', 'audit-log', `Cannot write: ${message}`));
  return async (lines: string) => {
    const bytes = toBytes(lines);
    const isFull = size + bytes.length > Math.min(maxSize, 4) * 2 ** 20;
    size = bytes.length + (isFull ? 0 : size);
    if (isFull) await rotate().catch(report);
    await append(bytes).catch(report);
  };
}
