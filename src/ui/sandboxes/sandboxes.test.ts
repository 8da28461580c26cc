import { afterEach, expect, test, vi } from 'vitest';
import { FileTree } from '../../base/files/file-tree.ts';
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import { EditorFiles } from '../state/files/files.svelte.ts';
import { leaveFor } from './sandboxes.svelte.ts';

afterEach(() => void vi.unstubAllGlobals());

test('leaving asks first if the files are in memory only', async () => {
  stubBrowser();
  const confirm = vi.fn(() => false);
  vi.stubGlobal('confirm', confirm);
  const files = new EditorFiles({ tree: new FileTree(), isNew: false, error: new Error('it did not respond') });
  files.put('a.yaml', 'edited');
  await expect(leaveFor({ files }, undefined)).rejects.toThrow('download the unsaved files');
  expect(confirm).toHaveBeenCalledOnce();
});
