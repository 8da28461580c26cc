// Which files the editor analyses. docs/learning/editor.md states these limits.

import { originalName } from './buffer-names.ts';

/** Sizes are in characters. A document is parsed in one piece, so its limit bounds the longest pause. */
export const limits = { file: 500_000, document: 150_000, documents: 500, project: 2_000_000, files: 1000 };

export const isManifestName = (name: string): boolean => /\.(ya?ml|json)$/i.test(name);

export const isKustomizationName = (name: string): boolean => /(^|\/)(kustomization\.ya?ml|Kustomization)$/.test(name);

/** A Helm template is not YAML until it is rendered. */
export const isTemplate = (name: string, text: string): boolean =>
  /(^|\/)templates\//.test(originalName(name)) && text.includes('{{');

const beforeSeparatorLine = /(?<=\n)(?=---(?:\s|$))/;

/** Splits before each separator line, as kubectl does. The parts add up to the text. */
export const splitDocuments = (text: string): string[] => text.split(beforeSeparatorLine);

/** A line that is not blank, a comment or a separator. */
const contentLine = /^(?!---\s*$)[ \t]*[^#\s]/m;

export const nonEmptyDocuments = (text: string): string[] =>
  splitDocuments(text).filter((document) => contentLine.test(document));

/** Why a text is too large to analyse, if it is. */
export function sizeProblem(text: string): string | undefined {
  if (text.length > limits.file) return `the file is larger than ${limits.file / 1000} kB`;
  const documents = nonEmptyDocuments(text);
  if (documents.length > limits.documents) return `the file has more than ${limits.documents} documents`;
  if (documents.some(({ length }) => length > limits.document)) {
    return `a document is larger than ${limits.document / 1000} kB`;
  }
  return undefined;
}
