// Finds an exam task's variables that are written in another language's syntax, and so are not replaced.

import { type LessonWarning, textWarning } from '../lesson-warning.ts';
import type { SourceLine } from '../source-lines.ts';

const name = String.raw`[\w-]+(?:\.[\w-]+)*`;
const braces = String.raw`\{\{ *${name} *\}\}|\{ *${name} *\}`;
const inText = new RegExp(String.raw`(?<![$@%{\\])[$@]?(?:${braces})|(?<![\w$@\\])[$@]${name}`, 'g');
/** In code, "$" is the shell's, "@name" may be a file, and quoted braces belong to JSONPath or a template. */
const inCode = new RegExp(String.raw`(?<![^\s=/])@?(?:${braces})(?!\S)`, 'g');
const quoted = /"[^"]*"|'[^']*'/g;
const declaration = /(?:^[ \t]*(?=\w+=)|\b(?:export|read(?: -r)?|for(?= \w+ in ))[ \t]+|\bvariable `\$?\{?)(\w+)/gm;

/** A code span without spaces is a value, and not a command. */
function candidates({ text, literal, item }: SourceLine): string[] {
  if (literal === 'comment') return [];
  const parts = literal || (!item && /^(?: {4}|\t)/.test(text)) ? ['', text] : text.split(/`+/);
  return parts.flatMap((part, index) => {
    const isCode = index % 2 === 1 && (literal || /\s/.test(part));
    return (isCode ? part.replace(quoted, '""').match(inCode) : part.match(inText)) ?? [];
  });
}

/** `names` are the task's variables. */
export function* variableNearMisses(
  lines: readonly SourceLine[],
  names: ReadonlySet<string>,
): Generator<LessonWarning> {
  const shellVariables = new Set(lines.flatMap(({ text }) => [...text.matchAll(declaration)].map(([, each]) => each)));
  for (const line of lines)
    for (const written of new Set(candidates(line))) {
      const meant = written.replace(/[$@{} ]/g, '');
      if (names.has(meant) && !(written.startsWith('$') && shellVariables.has(meant)))
        yield textWarning(
          'unreplaced-variable',
          line.number,
          `${written} is not replaced by its value: write @{${meant}}`,
        );
    }
}
