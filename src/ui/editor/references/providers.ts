// Monaco's completion, definition and reference providers.

import type { ManifestFile } from '../../../tools/manifests/manifest.ts';
import type { ObjectKey } from '../../../tools/manifests/object.ts';
import { parseManifests } from '../../../tools/manifests/parse.ts';
import {
  isAtImage,
  isAtReference,
  markCursor,
  type Suggestion,
  suggestionsAt,
} from '../../../tools/manifests/references/completion.ts';
import { definitionAt, type FileLocation, usagesAt } from '../../../tools/manifests/references/navigation.ts';
import type { Resolver } from '../../../tools/manifests/references/resolver.ts';
import { documentAt } from '../../../tools/manifests/schema/cursor.ts';
import type { ExtensionHost } from '../extensions/extension.ts';
import * as monaco from '../monaco/monaco-api.ts';
import { rangeOf } from '../monaco/ranges.ts';
import { bundledImages } from './bundled-images.ts';

/** Runs a query with `file` in place of its last parsed version, once the kinds that it needs have loaded. */
export type Query = <T>(file: ManifestFile, run: (resolver: Resolver) => T) => Promise<T>;

const textOf = (model: monaco.editor.ITextModel) => model.getValue(monaco.editor.EndOfLinePreference.LF);

export function registerProviders(
  host: ExtensionHost,
  query: Query,
  inspect: (key: ObjectKey) => void,
): monaco.IDisposable[] {
  const parse = (model: monaco.editor.ITextModel) => parseManifests(host.nameOf(model.uri), textOf(model));

  // Monaco previews a definition before it opens it, so an object in the cluster needs a model too.
  const preview = monaco.editor.createModel('', 'plaintext');
  let previewed: ObjectKey | undefined;

  function locate(target: FileLocation | ObjectKey): monaco.languages.Location[] {
    if ('file' in target) {
      const model = host.modelOf(target.file);
      return model ? [{ uri: model.uri, range: rangeOf(target.place) }] : [];
    }
    previewed = target;
    preview.setValue(`${target.kind} ${target.name} in the cluster`);
    return [{ uri: preview.uri, range: preview.getFullModelRange() }];
  }

  return [
    preview,
    monaco.editor.registerEditorOpener({
      openCodeEditor(_source, uri) {
        if (!previewed || uri.toString() !== preview.uri.toString()) return false;
        inspect(previewed);
        return true;
      },
    }),
    monaco.languages.registerCompletionItemProvider('yaml', {
      async provideCompletionItems(model, position) {
        const name = host.nameOf(model.uri);
        const text = textOf(model);
        // Each word that is typed parses its document, which must not be so long that typing stalls.
        if (host.open?.name !== name || !documentAt(text, model.getOffsetAt(position))) return undefined;
        const cursor = markCursor(name, text, { line: position.lineNumber, column: position.column });
        let found: Suggestion[] = [];
        if (isAtReference(cursor)) found = await query(cursor.file, (resolver) => suggestionsAt(resolver, cursor));
        else if (isAtImage(cursor) && !host.features.layout.window) found = await bundledImages();
        return {
          suggestions: found.map(({ text, detail }) => ({
            label: { label: text, description: detail },
            kind: monaco.languages.CompletionItemKind.Reference,
            insertText: text,
            range: rangeOf(cursor.place),
          })),
        };
      },
    }),
    monaco.languages.registerDefinitionProvider('yaml', {
      async provideDefinition(model, { lineNumber: line, column }) {
        const file = parse(model);
        const found = await query(file, (resolver) => definitionAt(resolver, file, { line, column }));
        return found?.targets
          .flatMap(locate)
          .map((target) => ({ ...target, originSelectionRange: rangeOf(found.origin) }));
      },
    }),
    monaco.languages.registerReferenceProvider('yaml', {
      async provideReferences(model, { lineNumber: line, column }) {
        const file = parse(model);
        return (await query(file, (resolver) => usagesAt(resolver, file, { line, column }))).flatMap(locate);
      },
    }),
  ];
}
