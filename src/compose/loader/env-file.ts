// Parses Compose's dialect of env files.

import { interpolate, type Variables } from './variables.ts';

// The grammar of a line. A quoted value may span lines, and the text after its closing quote is ignored.
const blanks = /[ \t]*/.source;
const comment = /#.*/.source;
const variableName = /(?:export +)?(?<name>[\w.[\]-]+)/.source;
const doubleQuoted = /"(?<double>(?:[^"\\]|\\[\s\S])*)".*/.source;
const singleQuoted = /'(?<single>[^']*)'.*/.source;
const unquoted = /(?![ \t"'])(?<plain>.*)/.source;
const anyValue = `(?:${doubleQuoted}|${singleQuoted}|${unquoted})`;
const assignment = `${variableName}${blanks}(?:[=:]${blanks}${anyValue})?`;
const line = new RegExp(`${blanks}(?:${comment}|${assignment})?\\n|(?<invalid>.+)`, 'g');

const byteOrderMarkOrCarriageReturn = /^\ufeff|\r$/gm;
/** A dollar sign stays escaped, because interpolation follows. */
const escapes: Record<string, string> = { n: '\n', r: '\r', t: '\t', $: '$$', '"': '"', '\\': '\\' };

/** Takes the groups of `line`. Undefined for a name without a value. */
function assignedValue({ double, single, plain }: Record<string, string | undefined>, variables: Variables) {
  if (double !== undefined) {
    const unescaped = double.replace(/\\(.)/g, (match, character) => escapes[character] ?? match);
    return interpolate(unescaped, variables);
  }
  if (plain !== undefined) {
    const [beforeComment = ''] = plain.split(' #');
    return interpolate(beforeComment.trimEnd(), variables);
  }
  return single;
}

/** Adds the file's variables to `values`. In references, `outer` takes precedence over those. */
export function parseEnvFile(path: string, text: string, outer: Variables, values: Map<string, string>): void {
  const variables: Variables = { ...outer, get: (name) => outer.get(name) ?? values.get(name) };
  const content = text.replace(byteOrderMarkOrCarriageReturn, '');

  for (const { groups = {} } of `${content}\n`.matchAll(line)) {
    const { name, invalid } = groups;
    if (invalid) {
      throw new Error(`failed to read ${path}: expected NAME=VALUE with closed quotes, found: ${invalid}`);
    }
    if (!name) continue;
    const value = assignedValue(groups, variables) ?? variables.get(name);
    if (value !== undefined) values.set(name, value);
  }
}
