// Interpolates variables as Compose does: $NAME, ${NAME}, and ${NAME:-WORD} with its variants.

export interface Variables {
  get(name: string): string | undefined;
  /** Called for a variable that has neither a value nor a default. */
  onUnset(name: string): void;
  /** Counts characters towards the limit on the project's expanded size. */
  countSize(characters: number): void;
}

export class InterpolationError extends Error {}

/** Thrown for ${NAME?MESSAGE}. */
export class UnsetVariableError extends InterpolationError {}

/** Each level reads its word once more. */
const maxNesting = 20;
const variableName = /[a-z_]\w*/.source;
/** $$, $NAME, ${NAME}, the start of ${NAME:-WORD}, or any other ${. */
const referenceStart = new RegExp(
  String.raw`\$(?:\$|(?<bare>${variableName})|\{(?:(?<name>${variableName})(?:\}|(?<operator>:?[-+?])))?)`,
  'gi',
);

class FormatError extends InterpolationError {
  constructor() {
    super('invalid interpolation format. You may need to escape any $ with another $');
  }
}

/** The index of the brace that ends the word at `start`. If braces do not balance, it is the last one of the line. */
function closingBrace(text: string, start: number): number {
  let depth = 1;
  let last: number | undefined;
  // Compose overlooks the character after each "{".
  let isOverlooked = false;
  for (let index = start; index < text.length; index++) {
    const character = text[index];
    if (character === '\n') break;
    if (character === '}') last = index;
    if (character === '}' && !isOverlooked && --depth === 0) break;
    const opens: boolean = character === '{' && !isOverlooked;
    if (opens) depth++;
    isOverlooked = opens;
  }
  if (last === undefined) throw new FormatError();
  return last;
}

/** `word` is a function, because a word that is not used causes no warning or error. */
function expand(name: string, operator: string, word: () => string, variables: Variables): string {
  const value = variables.get(name);
  // With a colon, an empty variable counts as unset.
  const isSet = value !== undefined && !(operator.startsWith(':') && value === '');
  if (operator.endsWith('+')) return isSet ? word() : '';
  if (isSet) {
    variables.countSize(value.length);
    return value;
  }

  if (operator.endsWith('-')) return word();
  if (operator.endsWith('?')) {
    const problem = `required variable ${name} is missing a value`;
    const reason = word();
    throw new UnsetVariableError(reason ? `${problem}: ${reason}` : problem);
  }
  variables.onUnset(name);
  return '';
}

export function interpolate(text: string, variables: Variables, nesting = 0): string {
  if (nesting > maxNesting) throw new InterpolationError(`variables are nested more than ${maxNesting} deep`);
  const parts: string[] = [];
  let position = 0;
  for (;;) {
    referenceStart.lastIndex = position;
    const match = referenceStart.exec(text);
    if (!match) return parts.join('') + text.slice(position);
    parts.push(text.slice(position, match.index));
    position = match.index + match[0].length;
    if (match[0] === '$$') {
      parts.push('$');
      continue;
    }

    const { bare, name = bare, operator = '' } = match.groups ?? {};
    if (!name) throw new FormatError();
    const word = operator && text.slice(position, closingBrace(text, position));
    if (operator) position += word.length + 1;
    parts.push(expand(name, operator, () => interpolate(word, variables, nesting + 1), variables));
  }
}
