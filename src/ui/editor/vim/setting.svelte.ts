// The stored switch for Vim keys.

import { learnerSettings } from '../../../cluster/storage/index.ts';
import type { EditSession } from '../../state/editor/edit-session.svelte.ts';
import type { Features } from '../../state/features.ts';

/** This tab's choice. The module may load before the stored one does. */
let chosen = $state<boolean>();

export const vimKeys = {
  get enabled() {
    return chosen ?? learnerSettings.get('vim-keys') ?? true;
  },
  set enabled(value) {
    chosen = value;
    learnerSettings.set('vim-keys', value);
  },
};

/** Vim keys need Monaco, and do not apply to commands such as nano. */
export const supportsVim = ({ options }: EditSession, page: Pick<Features, 'editorState' | 'layout'>): boolean =>
  options.vim !== false && !page.layout.narrow && !page.editorState.plain;
