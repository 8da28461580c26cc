import { FileTree } from '../../../base/files/file-tree.ts';
import { siteCourse } from '../../../cluster/browser/site.ts';
import { openSandboxFiles } from '../../../cluster/storage/index.ts';
import { EditorFiles } from './files.svelte.ts';

/**
 * Loads the sandbox's files once it has been `entered`. If storage fails or is `skipped`, the editor works in memory and
 * leaves stored files alone.
 */
export async function loadEditorFiles(entered: Promise<void>, skipped: Promise<unknown>): Promise<EditorFiles> {
  try {
    const source = await Promise.race([entered.then(openSandboxFiles), skipped.then(() => undefined)]);
    if (!source) throw new Error('it did not respond');
    // A course may replace the samples.
    return new EditorFiles({ ...source, isNew: source.isNew && !siteCourse });
  } catch (error) {
    return new EditorFiles({ tree: new FileTree(), isNew: false, error });
  }
}
