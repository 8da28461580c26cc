// Writes a downloaded repository, completely or not at all.

import { dirname } from '../../../base/files/path.ts';
import type { ShellFiles } from '../../../base/files/shell-files.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Entry } from './download.ts';

const gitMode = { symlink: '120000', executable: '100755' };
const isLink = ({ mode }: Entry) => mode === gitMode.symlink;
const isSubmodule = ({ type }: Entry) => type === 'commit';

export async function checkDestination(files: ShellFiles, directory: string): Promise<void> {
  if (!directory) throw new Error("could not create work tree dir '': No such file or directory");
  if ((await files.lstat(directory)) && (await files.list(directory))?.length !== 0)
    throw new Error(`destination path '${directory}' already exists and is not an empty directory.`);
}

export async function checkOut(
  files: ShellFiles,
  directory: string,
  entries: Entry[],
  signal?: AbortSignal,
): Promise<void> {
  const created: string[] = [];
  async function createDirectory(path: string) {
    if (await files.stat(path)) return;
    if (dirname(path) !== path) await createDirectory(dirname(path));
    await files.mkdir(path);
    created.push(path);
  }
  // Something may have been written there during the download.
  await checkDestination(files, directory);
  try {
    await createDirectory(directory);
    for (const entry of entries) {
      const needed = isSubmodule(entry) ? entry.path : dirname(entry.path);
      await createDirectory(`${directory}/${needed}`);
    }
    // All directories exist by now, so no path can lead through one of the repository's symbolic links.
    for (const entry of entries.filter(({ type }) => type === 'blob')) {
      signal?.throwIfAborted();
      const path = `${directory}/${entry.path}`;
      if (await files.lstat(path)) throw new Error(`${path}: File exists`);
      created.push(path);
      if (isLink(entry)) await files.symlink(new TextDecoder().decode(entry.content), path);
      // Unlike writeFile, this does not open each manifest in the editor.
      else await files.appendFile(path, entry.content);
      if (entry.mode === gitMode.executable) await files.chmod(path, 0o755);
    }
    await files.sync(created);
  } catch (error) {
    // Not recursive, which spares files that others have added. Storage may have undone some writes already.
    for (const path of created.reverse()) await files.remove(path).catch(() => {});
    throw new Error(`unable to checkout working tree: ${messageOf(error)}`);
  }
}
