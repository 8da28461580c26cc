// Saves a file to disk: in place where the browser supports file handles, and as a download otherwise.

import { download } from '../../common/download.ts';
import type { EditorFile } from '../../state/files/editor-file.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';

type WithPickers = Window & {
  showSaveFilePicker?(options: { suggestedName: string }): Promise<FileSystemFileHandle>;
};

/** Saves a file to its original or a chosen location. Returns a notice. */
export async function save({ name, bytes }: EditorFile, { handles }: EditorFiles): Promise<string> {
  const picker = (window as WithPickers).showSaveFilePicker?.bind(window);
  try {
    const handle = handles.get(name) ?? (await picker?.({ suggestedName: name.split('/').at(-1) ?? name }));
    if (handle) {
      const file = await handle.createWritable();
      await file.write(bytes);
      await file.close();
      handles.set(name, handle);
      return `Saved ${name} as ${handle.name} on this computer.`;
    }
  } catch (error) {
    if (error instanceof DOMException && error.name === 'AbortError') return '';
    handles.delete(name);
  }
  download(name, bytes, 'application/octet-stream');
  return `Downloaded ${name}.`;
}
