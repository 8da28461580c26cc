// Adapts schema completion and hover to Monaco.

import { type AssistRequest, complete, describeField, wordAt } from '../../../tools/manifests/schema/assist.ts';
import * as monaco from '../monaco/monaco-api.ts';

const { CompletionItemKind: Kind, CompletionItemInsertTextRule: Rule } = monaco.languages;
const kinds = { field: Kind.Property, value: Kind.EnumMember, skeleton: Kind.Snippet };

const asciiPunctuation = /[!-/:-@[-`{-~]/g;
const indentation = /^[ \t]+/gm;
const newlineBeforeEscapedBullet = /\n(?=\\[-*] )/g;
const endsAfterColonOrDash = /[:-] $/;

/** Markdown that renders as the given text. Dropping the indentation prevents code blocks. */
const literal = (text: string) =>
  text.replace(asciiPunctuation, '\\$&').replace(indentation, '').replace(newlineBeforeEscapedBullet, '  \n');

export function registerProviders(
  requestAt: (model: monaco.editor.ITextModel, position: monaco.Position) => AssistRequest,
): monaco.IDisposable[] {
  return [
    monaco.languages.registerCompletionItemProvider('yaml', {
      triggerCharacters: [' '],
      async provideCompletionItems(model, position, { triggerCharacter }) {
        const line = model.getLineContent(position.lineNumber);
        if (triggerCharacter && !endsAfterColonOrDash.test(line.slice(0, position.column - 1))) return undefined;
        const [before, after] = wordAt(line, position.column - 1);
        const range = monaco.Range.fromPositions(position.delta(0, -before.length), position.delta(0, after.length));
        const found = await complete(requestAt(model, position));
        return {
          suggestions: found.map(({ type, text, hasValues, ...shown }, index) => ({
            ...shown,
            ...(hasValues && { command: { id: 'editor.action.triggerSuggest', title: 'Suggest values' } }),
            range,
            kind: kinds[type],
            sortText: String(index).padStart(5, '0'),
            insertText: text,
            insertTextRules: type === 'skeleton' ? Rule.InsertAsSnippet : Rule.KeepWhitespace,
          })),
        };
      },
    }),
    monaco.languages.registerHoverProvider('yaml', {
      async provideHover(model, position) {
        const [title, ...rest] = (await describeField(requestAt(model, position))).map(literal);
        return title ? { contents: [{ value: [`**${title}**`, ...rest].join('\n\n') }] } : undefined;
      },
    }),
  ];
}
