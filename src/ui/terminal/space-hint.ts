// Explains "No space left on device", which names neither the limit nor the usage.

import type { FileTree } from '../../base/files/file-tree.ts';
import { formatSize } from '../../base/lib/encoding/bytes.ts';
import type { ShellIo } from '../../shell/command.ts';

export async function withSpaceHint<T>(tree: FileTree, io: Pick<ShellIo, 'hint'>, run: () => Promise<T>): Promise<T> {
  let limit: unknown;
  const unsubscribe = tree.onError(({ code, cause }) => {
    if (code === 'ENOSPC') limit = cause;
  });
  const result = await run().finally(unsubscribe);
  if (limit)
    io.hint?.(`${limit} This sandbox's files use ${formatSize(tree.usage().bytes)}; see du -ah ~ /tmp | sort -h`);
  return result;
}
