// The YAML parser often reports bad indentation on a neighbouring line. kubectl's advice finds the line by trial.

import { findIndentationMistake } from '../../kubectl/advice/index.ts';
import type { Diagnostic } from '../diagnostic.ts';
import { splitDocuments } from '../limits.ts';
import type { ManifestFile } from '../manifest.ts';
import { placeEdit } from './diagnostics.ts';

/** In characters. Each trial parses the document. */
const maxLength = 6000;

/** Examines the first manifest that did not parse. Yields before each trial. */
export function* indentationDiagnostics({ text, manifests }: ManifestFile): Generator<void, Diagnostic[]> {
  let linesAbove = 0;
  for (const document of splitDocuments(text)) {
    const end = linesAbove + document.split('\n').length - 1;
    const isParsed = manifests.some(({ line }) => line > linesAbove && line <= end);
    if (!isParsed && document.length <= maxLength && /^ *kind:/m.test(document)) {
      const finding = yield* findIndentationMistake(document);
      if (!finding) return [];
      const { message, label = '', edits = [] } = finding;
      const { text: _, ...place } = placeEdit({ ...finding, text: '' }, document, linesAbove);
      return [
        {
          ...place,
          severity: 'error',
          message,
          fix: { label, edits: edits.map((edit) => placeEdit(edit, document, linesAbove)) },
        },
      ];
    }
    linesAbove = end;
  }
  return [];
}
