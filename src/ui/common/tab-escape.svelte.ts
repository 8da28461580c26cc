// Avoids a keyboard trap: the editor and terminal capture Tab, except directly after Escape.

export class TabEscape {
  /** The pane that Tab would leave. */
  from = $state<'editor' | 'terminal' | undefined>();

  /** Handles each key before the editor and terminal do. */
  readonly hear = (event: KeyboardEvent): void => {
    const pane = (event.target as Element).closest('.monaco-editor, .xterm');
    if (event.key === 'Tab' && this.from && pane) event.stopImmediatePropagation();
    if (event.key === 'Shift') return;
    // Escape closes an open editor widget, or leaves a Vim mode, instead.
    const open = document.querySelector(
      '.suggest-widget.visible, .find-widget.visible, [data-vim-uses-escape]:focus-within',
    );
    const leaves = event.key === 'Escape' && pane && !open;
    if (leaves) this.from = pane.matches('.xterm') ? 'terminal' : 'editor';
    else this.from = undefined;
  };

  readonly stay = (): void => {
    this.from = undefined;
  };
}
