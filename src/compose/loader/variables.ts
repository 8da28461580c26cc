// Compose's variable interpolation, and its dialect of env files.

/** `onUnset` is called for a variable that has neither a value nor a default. */
type Variables = { get(name: string): string | undefined; onUnset(name: string): void; spend(size: number): void };

function expand(expression: string, variables: Variables): string {
  const [, name, operator = '', operand = ''] = /^([a-z_]\w*)(?:(:?[-+?])(.*))?$/is.exec(expression) ?? [];
  if (!name) throw new Error('invalid interpolation format. You may need to escape any $ with another $');
  const value = variables.get(name);
  const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined;
  if (isSet !== operator.endsWith('+')) return value ?? '';
  const word = interpolate(operand, variables);
  if (!operator) variables.onUnset(name);
  if (!operator.endsWith('?')) return word;
  throw Object.assign(new Error(`required variable ${name} is missing a value${word && `: ${word}`}`), {
    isUnset: true,
  });
}

export function interpolate(text: string, variables: Variables): string {
  // Braces nest up to three deep.
  const reference = /\$(?:\$|([a-z_]\w*)|\{((?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*)\}|\{)/gi;
  return text.replace(reference, (all, name, braced) => {
    const value = all === '$$' ? '$' : expand(name ?? braced ?? '', variables);
    variables.spend(value.length);
    return value;
  });
}

const escapes: Record<string, string> = { n: '\n', r: '\r', t: '\t', $: '$$', '"': '"', '\\': '\\' };
const assignment =
  /[ \t]*(?:#.*|(?:export +)?([\w.[\]-]+)[ \t]*(?:[=:][ \t]*(?:"((?:[^"\\]|\\[\s\S])*)".*|'([^']*)'.*|(?![ \t"'])(.*)))?)?\n|(.+)/g;

/** Adds the file's variables to `values`. In references, `outer` takes precedence over those. */
export function parseEnvFile(path: string, text: string, outer: Variables, values: Map<string, string>): void {
  const scope = { ...outer, get: (name: string) => outer.get(name) ?? values.get(name) };
  const lines = `${text.replace(/^\ufeff|\r$/gm, '')}\n`;
  for (const [, name, double, single, plain, invalid] of lines.matchAll(assignment)) {
    if (invalid) throw new Error(`failed to read ${path}: expected NAME=VALUE with closed quotes, found: ${invalid}`);
    const template = double?.replace(/\\(.)/g, (all, char) => escapes[char] ?? all) ?? plain?.split(' #')[0]?.trimEnd();
    const value = template === undefined ? (single ?? scope.get(name ?? '')) : interpolate(template, scope);
    if (name && value !== undefined) values.set(name, value);
  }
}
