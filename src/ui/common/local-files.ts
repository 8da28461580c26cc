// Lists the local files and folders that the user drops or picks.

export interface LocalFile {
  /** Relative path: "app/web.yaml", or "app/logs/" for an empty folder. */
  name: string;
  file: File;
  handle?: FileSystemFileHandle | undefined;
}

type WithHandle = DataTransferItem & { getAsFileSystemHandle?(): Promise<FileSystemHandle | null> };

export const maxImportedFiles = 10_000;

export const isFile = ({ name }: LocalFile): boolean => !name.endsWith('/');

/** Whether a drag carries files for the editor. Elements with data-drops handle their own drops. */
export const isForEditor = ({ dataTransfer, target }: DragEvent): boolean =>
  (dataTransfer?.types.includes('Files') ?? false) && !(target as Partial<Element> | null)?.closest?.('[data-drops]');

/** Lists dropped files and empty folders. Call it synchronously in the event, before the items expire. */
export async function droppedFiles(items: DataTransferItemList, limit = maxImportedFiles): Promise<LocalFile[]> {
  const pending = [...items]
    .filter((item) => item.kind === 'file')
    .map((item) => ({
      entry: item.webkitGetAsEntry(),
      file: item.getAsFile(),
      handle: (item as WithHandle).getAsFileSystemHandle?.().catch(() => null), // `entry` and `file` are the fallback
    }));
  const found: LocalFile[] = [];
  for (const { entry, file, handle } of pending) {
    if (entry?.isDirectory) {
      const { walk } = await import('./dropped-folder.ts');
      await walk(entry as FileSystemDirectoryEntry, `${entry.name}/`, found, limit);
    } else if (file) {
      const resolved = await handle;
      found.push({
        name: file.name,
        file,
        handle: resolved?.kind === 'file' ? (resolved as FileSystemFileHandle) : undefined,
      });
    }
  }
  return found;
}

/** Opens a file or folder picker. */
export function chosenFiles(folder: boolean): Promise<LocalFile[]> {
  const input = document.createElement('input');
  input.type = 'file';
  if (folder) input.webkitdirectory = true;
  else input.multiple = true;
  return new Promise((resolve) => {
    input.addEventListener('change', () =>
      resolve([...(input.files ?? [])].map((file) => ({ name: file.webkitRelativePath || file.name, file }))),
    );
    input.addEventListener('cancel', () => resolve([]));
    input.click();
  });
}
