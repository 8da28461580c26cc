// Prints results as a YAML stream, with separators, file headers and the effects of the expression.

import { addCopies, toYaml, type YamlStyle } from './documents.ts';
import { type Evaluation, pathsOf } from './evaluation.ts';
import type { Effect } from './expression.ts';
import { type Path, type Source, startsWith } from './source.ts';
import { checkMergedAnchors } from './uncertain.ts';

interface PrintOptions extends Pick<YamlStyle, 'indent' | 'unwrapScalars' | 'resetStyle' | 'notations' | 'used'> {
  /** The sources that the `load` and `env` operators read. */
  included: Source[];
  /** The first document's results combine all documents. */
  combines: boolean;
  separates: boolean;
  uncertain: Set<string>;
}

function withEffects(style: YamlStyle, effects: Path[], origin: Path | null, used: Set<string>): YamlStyle {
  const parts: YamlStyle['parts'] = [];

  /** If the effect applies only to parts of the result, adds those to `parts` instead. */
  function coversResult(effect: Effect): boolean {
    if (!used.has(effect)) return false;
    const paths = pathsOf(effects, effect);
    if (!origin || paths.length === 0 || paths.some((path) => startsWith(origin, path))) return true;
    for (const path of paths) {
      if (startsWith(path, origin)) parts.push([effect, path.slice(origin.length)]);
    }
    return false;
  }
  const resetStyle = style.resetStyle || coversResult('style');
  return { ...style, parts, resetStyle, stripComments: coversResult('comments'), explode: coversResult('explode') };
}

const separatorLine = /^---\s*\n/gm;

/** The style for the results of the document at `index`, with the nodes that they may have copied. */
function styleWithCopies(index: number, evaluations: Evaluation[], inputs: Source[], options: PrintOptions): YamlStyle {
  const style: YamlStyle = { ...options, copies: new Map(), parts: [], stripComments: false, explode: false };
  const exploding = { ...style, explode: true };
  const explodesAll = options.used.has('explode');

  // The anchors of another document may be missing from the result, so its aliases are expanded.
  for (const source of options.included) addCopies(source, [], exploding);
  const contributors = options.combines ? inputs.keys() : [index];
  for (const from of contributors) {
    const copyStyle = from !== index || explodesAll ? exploding : style;
    for (const path of pathsOf(evaluations[from]!.effects, 'copy')) addCopies(inputs[from]!, path, copyStyle);
  }

  if (explodesAll) {
    const input = inputs[index]!;
    const anchors = new Set(input.aliases.map(([, anchor]) => anchor));
    for (const anchor of anchors) addCopies(input, anchor, exploding);
  }
  return style;
}

function recordMergedAnchors(result: unknown, sources: Source[], effects: Path[], options: PrintOptions): void {
  const { used, included, uncertain } = options;
  if (!used.has('merge') || used.has('explode')) return;
  const writes = pathsOf(effects, 'write');
  for (const source of [...sources, ...included]) {
    for (const what of checkMergedAnchors(result, source, writes)) uncertain.add(what);
  }
}

export function printYaml(evaluations: Evaluation[], inputs: Source[], options: PrintOptions): string[] {
  const { used, combines, separates } = options;
  const texts: string[] = [];
  let previousDocument: number | undefined;

  for (const [index, { results, origins, detached, effects }] of evaluations.entries()) {
    if (results.length === 0) continue;
    const input = inputs[index]!;
    const baseStyle = styleWithCopies(index, evaluations, inputs, options);
    const document = detached ? 0 : index;

    for (const [position, value] of results.entries()) {
      const origin = origins[position] ?? null;
      const isRoot = origin?.length === 0;
      const style = withEffects(baseStyle, effects, origin, used);
      if (isRoot) recordMergedAnchors(value, combines ? inputs : [input], effects, options);

      let header = isRoot && !style.stripComments ? input.header : '';
      const startsDocument = document !== previousDocument || used.has('splitdoc');
      if (texts.length > 0 && startsDocument && !header.startsWith('---')) header = `---\n${header}`;
      if (!separates) header = header.replace(separatorLine, '');

      texts.push(header + toYaml(value, input, origin, style));
      previousDocument = document;
    }
  }
  return texts;
}
