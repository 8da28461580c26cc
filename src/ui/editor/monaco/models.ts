// Monaco's text models, one for each file in use.

import { maxDepth } from '../../../kubernetes/api/serializer/yaml-limits.ts';
import { sizeProblem } from '../../../tools/manifests/limits.ts';
import { debounced } from '../../state/page-time.ts';
import { languageOf, listItemIndents, opensYamlBlock, uncheckedYaml } from './language.ts';
import * as monaco from './monaco-api.ts';
import { isCode } from './user-code.ts';

const limitCheckDelayMs = 400;
const maxEagerLines = 500;

type Model = monaco.editor.ITextModel;

/** Absolute paths get a separate authority, so they cannot collide with files in the home directory. */
const uriOf = (name: string) =>
  monaco.Uri.from(
    name.startsWith('/') ? { scheme: 'file', authority: 'machine', path: name } : { scheme: 'file', path: `/${name}` },
  );

export const nameOfUri = ({ authority, path }: monaco.Uri): string => (authority ? path : path.slice(1));

monaco.languages.register({ id: uncheckedYaml });
monaco.languages.registerTokensProviderFactory(uncheckedYaml, {
  // @ts-expect-error: Monaco has no types for its grammars
  create: async () => (await import('monaco-editor/languages/definitions/yaml/yaml')).language,
});

monaco.languages.onLanguage('yaml', async () => {
  // The grammar brings its own rules, and the last ones win.
  await monaco.editor.colorize('a: b', 'yaml', {});
  const { None, Indent } = monaco.languages.IndentAction;
  const listItems = listItemIndents.map(({ beforeText, spaces }) => ({
    beforeText,
    action: { indentAction: None, appendText: ' '.repeat(spaces) },
  }));
  monaco.languages.setLanguageConfiguration('yaml', {
    onEnterRules: [...listItems, { beforeText: opensYamlBlock, action: { indentAction: Indent } }],
  });
});

/** Monaco sets up a language on first use, so its support must be loaded before a model gets the language. */
async function enableTypeScript(uri: monaco.Uri) {
  await import('./typescript.ts');
  const model = monaco.editor.getModel(uri);
  if (model) monaco.editor.setModelLanguage(model, 'typescript');
}

export class Models {
  readonly #onTyped: (name: string, text: string) => void;
  /** Each model's text, because `getValue` builds it again on every call. */
  readonly #texts = new WeakMap<Model, string>();
  readonly #whyUnchecked = new WeakMap<Model, string | undefined>();
  #isSyncing = false;

  constructor(onTyped: (name: string, text: string) => void) {
    this.#onTyped = onTyped;
  }

  get(name: string): Model | undefined {
    return monaco.editor.getModel(uriOf(name)) ?? undefined;
  }

  /** The files that have a model, which is not shown in any editor. */
  get hidden(): string[] {
    const own = monaco.editor.getModels().filter((model) => this.#texts.has(model));
    return own.filter((model) => !model.isAttachedToEditor()).map(({ uri }) => nameOfUri(uri));
  }

  whyUnchecked(model: Model): string | undefined {
    return this.#whyUnchecked.get(model);
  }

  /** Creates or updates a file's model, keeping its undo history. */
  sync(name: string, text: string): Model {
    const model = this.get(name) ?? this.#create(name, text);
    if (this.#texts.get(model) === text) return model;
    this.#isSyncing = true;
    model.pushEditOperations([], [{ range: model.getFullModelRange(), text }], () => null);
    this.#isSyncing = false;
    return model;
  }

  #updateLanguage(name: string, model: Model): void {
    if (isCode(name)) return;
    const { id, whyUnchecked } = languageOf(name, this.#texts.get(model) ?? '');
    this.#whyUnchecked.set(model, whyUnchecked);
    monaco.editor.setModelLanguage(model, id);
  }

  #create(name: string, initial: string): Model {
    const { id, whyUnchecked } = languageOf(name, initial);
    const model = monaco.editor.createModel(initial, id, uriOf(name));
    this.#whyUnchecked.set(model, whyUnchecked);
    // On Windows, a model without line breaks would default to CRLF.
    model.setEOL(monaco.editor.EndOfLineSequence.LF);
    this.#texts.set(model, initial);
    void (isCode(name) ? enableTypeScript(model.uri) : tokenize(model));
    const checkLimits = debounced(limitCheckDelayMs, () => {
      if (model.isDisposed()) return;
      if (this.whyUnchecked(model) || sizeProblem(this.#texts.get(model) ?? '')) this.#updateLanguage(name, model);
    });
    model.onDidChangeContent(({ changes }) => {
      const text = model.getValue();
      this.#texts.set(model, text);
      const pasted = changes.some((change) => change.text.length > maxDepth);
      if (pasted) this.#updateLanguage(name, model);
      else checkLimits();
      if (!this.#isSyncing) this.#onTyped(name, text);
    });
    return model;
  }
}

/** Monaco tokenizes when the page is idle, which a page that runs a cluster may never be. */
async function tokenize(model: Model): Promise<void> {
  await monaco.editor.colorize('a: b', model.getLanguageId(), {});
  if (!model.isDisposed()) monaco.editor.colorizeModelLine(model, Math.min(model.getLineCount(), maxEagerLines));
}
