import * as monaco from './monaco-api.ts';

/**
 * Scrolls back to the first column if `column` is visible from there, or is left of the viewport. Call it before
 * revealing a position: Monaco scrolls as little as it can, which leaves the indentation and keys out of sight.
 */
export function preferLineStart(editor: monaco.editor.ICodeEditor, column: number): void {
  const x = column * editor.getOption(monaco.editor.EditorOption.fontInfo).typicalHalfwidthCharacterWidth;
  if (x < Math.max(editor.getLayoutInfo().contentWidth, editor.getScrollLeft())) editor.setScrollLeft(0);
}
