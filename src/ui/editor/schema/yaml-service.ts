// Connects monaco-yaml to Monaco, for syntax errors, folding, formatting and anchors. It gets no schema: it cannot
// choose one per document, and it restarts its worker whenever one changes.

import { configureMonacoYaml } from 'monaco-yaml';
import type { Diagnostic } from '../../../tools/manifests/diagnostic.ts';
import { isManifestName, isTemplate } from '../../../tools/manifests/limits.ts';
import { parserFailures } from '../../../tools/manifests/schema/cursor.ts';
import { nameOfUri } from '../monaco/models.ts';
import * as monaco from '../monaco/monaco-api.ts';
import { placeOfRange } from '../monaco/ranges.ts';
import { setMarkers } from '../problems/markers.ts';
import YamlWorker from './yaml.worker.ts?worker';

const maxMarkers = 20;

/**
 * The language service is stricter than go-yaml, so an error counts only if kubectl's parser also fails on its
 * document.
 */
function confirmed(model: monaco.editor.ITextModel, markers: monaco.editor.IMarkerData[]): Diagnostic[] {
  const errors = markers.filter(({ severity }) => severity === monaco.MarkerSeverity.Error).slice(0, maxMarkers);
  if (errors.length === 0) return [];
  const name = nameOfUri(model.uri);
  const text = model.getValue();
  if (isTemplate(name, text)) return [];
  const isManifest = isManifestName(name) || /^apiVersion:/m.test(text);
  if (!isManifest) return [];
  const failsAt = parserFailures(text);
  return errors.flatMap((marker): Diagnostic[] => {
    const diagnostic = { ...placeOfRange(marker), message: marker.message };
    if (marker.message.startsWith('Map keys must be unique'))
      return [{ ...diagnostic, severity: 'warning', message: 'Duplicate key. kubectl uses the last value.' }];
    // An unclosed bracket is reported at the separator that follows its document.
    const offset = model.getOffsetAt(monaco.Range.getStartPosition(marker)) - 1;
    return failsAt(Math.max(0, offset)) ? [{ ...diagnostic, severity: 'error' }] : [];
  });
}

export function startYamlService(): monaco.IDisposable {
  const editor = {
    ...monaco.editor,
    setModelMarkers: (model: monaco.editor.ITextModel, _owner: string, markers: monaco.editor.IMarkerData[]) =>
      setMarkers(model, 'YAML', confirmed(model, markers)),
    // Monaco >= 0.53 takes a worker, where monaco-yaml still passes a label and data.
    createWebWorker(options: { createData?: unknown }) {
      const worker = new YamlWorker({ name: 'yaml' });
      worker.postMessage('ignore');
      worker.postMessage(options.createData);
      return monaco.editor.createWebWorker({ worker });
    },
  };
  // Its type extends one that does not resolve against this version of Monaco.
  return configureMonacoYaml({ ...monaco, editor } as never, {
    completion: false,
    hover: false,
  }) as unknown as monaco.IDisposable;
}
