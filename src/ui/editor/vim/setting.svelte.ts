// The stored switch for Vim keys.

import type { EditSession } from '../../state/editor/edit-session.svelte.ts';
import type { Features } from '../../state/features.ts';
import { readStored, writeStored } from '../../state/local-storage.ts';

let enabled = $state(readStored<boolean>('vim-keys', true));

export const vimKeys = {
  get enabled() {
    return enabled;
  },
  set enabled(value) {
    enabled = value;
    writeStored('vim-keys', value);
  },
};

/** Vim keys need Monaco, and do not apply to commands such as nano. */
export const supportsVim = ({ options }: EditSession, page: Pick<Features, 'editorState' | 'layout'>): boolean =>
  options.vim !== false && !page.layout.narrow && !page.editorState.plain;
