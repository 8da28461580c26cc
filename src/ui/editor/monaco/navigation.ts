// F8 and Shift-F8. Monaco's own actions include the markers of other files, and their widget does not wrap a message.

import * as monaco from './monaco-api.ts';
import { preferLineStart } from './scroll.ts';

const { KeyCode, KeyMod, Position, Range } = monaco;

export function addProblemKeys(editor: monaco.editor.IStandaloneCodeEditor): void {
  for (const step of [1, -1])
    editor.addAction({
      id: `drydock.problem.${step}`,
      label: `Show the ${step > 0 ? 'next' : 'previous'} problem`,
      keybindings: [KeyCode.F8 | (step > 0 ? 0 : KeyMod.Shift)],
      run() {
        const model = editor.getModel();
        const cursor = editor.getPosition();
        if (!model || !cursor) return;
        const starts = monaco.editor
          .getModelMarkers({ resource: model.uri })
          .filter(({ severity }) => severity !== monaco.MarkerSeverity.Hint)
          .map(Range.getStartPosition)
          .sort((a, b) => step * Position.compare(a, b));
        const next = starts.find((start) => step * Position.compare(start, cursor) > 0) ?? starts[0];
        if (!next) return;
        editor.setPosition(next);
        preferLineStart(editor, next.column);
        editor.revealPositionInCenterIfOutsideViewport(next, monaco.editor.ScrollType.Immediate);
        editor.trigger('drydock', 'editor.action.showHover', { focus: 'noAutoFocus' });
      },
    });
}
