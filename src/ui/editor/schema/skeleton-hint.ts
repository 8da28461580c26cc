// Offers the skeletons while the open file is empty.

import { mount, unmount } from 'svelte';
import { hasSkeletons } from '../../../tools/manifests/schema/assist.ts';
import type { ExtensionHost } from '../extensions/extension.ts';
import * as monaco from '../monaco/monaco-api.ts';
import SkeletonHint from './SkeletonHint.svelte';

export function showSkeletonHint({ editor, nameOf }: ExtensionHost): monaco.IDisposable[] {
  const target = document.createElement('div');
  target.style.pointerEvents = 'none';
  function onchoose() {
    editor.focus();
    editor.trigger('skeleton', 'editor.action.triggerSuggest', {});
  }
  const hint = mount(SkeletonHint, { target, props: { onchoose } });
  const widget: monaco.editor.IContentWidget = {
    suppressMouseDown: true,
    getId: () => 'drydock.skeletonHint',
    getDomNode: () => target,
    getPosition: () => ({
      position: { lineNumber: 1, column: 1 },
      preference: [monaco.editor.ContentWidgetPositionPreference.EXACT],
    }),
  };
  function update() {
    const model = editor.getModel();
    editor.removeContentWidget(widget);
    if (model?.getValueLength() === 0 && hasSkeletons(nameOf(model.uri))) editor.addContentWidget(widget);
  }
  function dispose() {
    editor.removeContentWidget(widget);
    void unmount(hint);
  }
  update();
  return [editor.onDidChangeModel(update), editor.onDidChangeModelContent(update), { dispose }];
}
