// Finds an exam task's variables that are written in another language's syntax, and so are not replaced.

import { type LessonWarning, textWarning } from '../lesson-warning.ts';
import type { SourceLine } from '../source-lines.ts';

const name = String.raw`[\w-]+(?:\.[\w-]+)*`;
/** {{name}} or {name}. */
const braces = String.raw`\{\{ *${name} *\}\}|\{ *${name} *\}`;
/** Braces with an optional "$" or "@" before them, or else $name or @name. */
const inText = new RegExp(String.raw`(?<![$@%{\\])[$@]?(?:${braces})|(?<![\w$@\\])[$@]${name}`, 'g');
/** In code, "$" is the shell's, "@name" may be a file, and quoted braces belong to JSONPath or a template. */
const inCode = new RegExp(String.raw`(?<![^\s=/])@?(?:${braces})(?!\S)`, 'g');
const quoted = /"[^"]*"|'[^']*'/g;
const indentedCode = /^(?: {4}|\t)/;

/** What precedes a shell variable's name in an assignment, in a command that sets it, and in prose. */
const beforeShellVariable = [/^[ \t]*(?=\w+=)/, /\b(?:export|read(?: -r)?|for(?= \w+ in ))[ \t]+/, /\bvariable `\$?\{?/]
  .map((pattern) => pattern.source)
  .join('|');
const declaration = new RegExp(String.raw`(?:${beforeShellVariable})(?<variable>\w+)`, 'gm');

function declaredShellVariables({ text }: SourceLine) {
  return [...text.matchAll(declaration)].map((match) => match.groups?.['variable']);
}

const candidatesInText = (text: string): string[] => text.match(inText) ?? [];
const candidatesInCode = (code: string): string[] => code.replace(quoted, '""').match(inCode) ?? [];

/** The parts of a line that look like references to variables. */
function candidates({ text, literal, item }: SourceLine): string[] {
  if (literal === 'comment') return [];
  if (literal === 'code' || (!item && indentedCode.test(text))) return candidatesInCode(text);
  return text.split(/`+/).flatMap((part, index) => {
    const isCodeSpan = index % 2 === 1;
    // A code span without spaces is a value, and not a command.
    const isCommand = isCodeSpan && /\s/.test(part);
    return isCommand ? candidatesInCode(part) : candidatesInText(part);
  });
}

/** `names` are the task's variables. */
export function* variableNearMisses(
  lines: readonly SourceLine[],
  names: ReadonlySet<string>,
): Generator<LessonWarning> {
  const shellVariables = new Set(lines.flatMap(declaredShellVariables));
  for (const line of lines) {
    for (const written of new Set(candidates(line))) {
      const meant = written.replace(/[$@{} ]/g, '');
      const isShellVariable = written.startsWith('$') && shellVariables.has(meant);
      if (!names.has(meant) || isShellVariable) continue;
      const problem = `${written} is not replaced by its value: write @{${meant}}`;
      yield textWarning(line.number, problem);
    }
  }
}
