// Chooses a file's language. The YAML language service has no limits of its own, so it gets no text that exceeds ours.

import { maxDepth } from '../../../kubernetes/api/serializer/yaml-limits.ts';
import { exceededLimit, parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { sizeProblem, splitDocuments } from '../../../tools/manifests/limits.ts';
import { isDockerfile } from '../../../tools/manifests/tool-hint.ts';

/** Highlighted like YAML, but not analysed. */
export const uncheckedYaml = 'yaml-unchecked';

/** A key whose value continues on the next line: a nested block, or a block scalar. */
export const opensYamlBlock = /^[^#]*:( [|>][+-]?)?\s*$/;

/** After a list item's first key, a new line is indented past the dash by the spaces of the first match. */
export const listItemIndents = [
  { beforeText: /^\s*- [\w./-]+:( [|>][+-]?)?\s*$/, spaces: 4 },
  { beforeText: /^\s*- [\w./-]+: /, spaces: 2 },
];

/** Most documents have neither aliases nor the punctuation for deep nesting, which saves parsing them. */
function mayExceedParserLimits(document: string): boolean {
  const mayHaveAliases = /&[^\s&]/.test(document) && document.includes('*');
  if (mayHaveAliases) return true;
  const openingBrackets = document.replace(/[^[{]+/g, '').length;
  if (openingBrackets > maxDepth / 4) return true;
  const deepBlockNesting = /^[ ?:-]{64}|(?:: [^:\n]*){64}/m;
  return deepBlockNesting.test(document);
}

function parserProblem(text: string): string | undefined {
  const suspects = splitDocuments(text).filter(mayExceedParserLimits);
  const limit = exceededLimit(parseAllDocuments(suspects.join('')));
  return limit ? `the YAML parser stopped: ${limit}` : undefined;
}

export function languageOf(name: string, text: string): { id: string; whyUnchecked?: string } {
  if (isDockerfile(name)) return { id: 'dockerfile' };
  const hasOtherExtension = /\.(?!ya?ml$|json$)\w+$/i.test(name);
  if (hasOtherExtension) return { id: 'plaintext' };
  const tooLarge = sizeProblem(text);
  if (tooLarge) return { id: uncheckedYaml, whyUnchecked: tooLarge };
  // Deep nesting also overflows the highlighter's stack.
  const tooComplex = parserProblem(text);
  return tooComplex ? { id: 'plaintext', whyUnchecked: tooComplex } : { id: 'yaml' };
}
