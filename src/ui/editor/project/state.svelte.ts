// What is shown around the editor's text: the side bar, a dialog, and the result of the last file operation.

import { messageOf } from '../../../base/lib/errors.ts';
import { readStored, writeStored } from '../../../cluster/storage/index.ts';
import { later } from '../../state/page-time.ts';
import type GoToFileDialog from './GoToFileDialog.svelte';
import { loadView } from './load-view.ts';
import type { Notice, Result } from './operations.ts';
import type SideBar from './SideBar.svelte';

type View = 'tree' | 'search' | undefined;

const noticeDurationMs = 12_000;

const loadSideBar = () => import('./SideBar.svelte');

export class ProjectState {
  view = $state<View>(readStored('file-tree', false) ? 'tree' : undefined);
  /** The view clears this when it has taken the focus. */
  wantsFocus = $state(false);
  sideBar = $state.raw<typeof SideBar>();
  dialog = $state.raw<typeof GoToFileDialog>();
  /** The file whose tab is a name field. */
  renaming = $state('');
  notice = $state.raw<Notice>();
  #cancelTimeout = () => {};

  constructor() {
    if (this.view) void loadSideBar().then((module) => (this.sideBar = module.default));
  }

  openDialog(name: 'go-to' | 'recover'): void {
    // With two imports in one conditional expression, Vite loads the styles of only the last.
    const loaders = {
      recover: () => import('./RecoverDialog.svelte'),
      'go-to': () => import('./GoToFileDialog.svelte'),
    };
    void loadView(loaders[name](), (dialog) => (this.dialog = dialog));
  }

  show(view: View): void {
    if (view && !this.sideBar) {
      void loadView(loadSideBar(), (sideBar) => {
        this.sideBar = sideBar;
        this.show(view);
      });
      return;
    }
    this.view = view;
    this.wantsFocus = true;
    writeStored('file-tree', view !== undefined);
  }

  /** Runs a file operation and briefly shows its result or error. */
  async run(operation: () => Result | Promise<Result>): Promise<void> {
    this.notice = undefined;
    // The async wrapper turns a synchronous exception into a rejection.
    const result = await (async () => operation())().catch(messageOf);
    if (!result) return;
    this.#cancelTimeout();
    this.notice = typeof result === 'string' ? { text: result } : result;
    this.#cancelTimeout = later(noticeDurationMs, () => (this.notice = undefined));
  }
}
