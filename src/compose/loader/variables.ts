// Interpolates variables as Compose does: $NAME, ${NAME}, and ${NAME:-WORD} with its variants.

export interface Variables {
  get(name: string): string | undefined;
  /** Called for a variable that has neither a value nor a default. */
  onUnset(name: string): void;
  /** Counts characters towards the limit on the project's expanded size. */
  countSize(characters: number): void;
}

/** Thrown for ${NAME?MESSAGE}. */
export class UnsetVariableError extends Error {
  readonly isUnset = true;
}

const variableName = /[a-z_]\w*/.source;
/** The text between braces, which nest up to three deep. */
const balancedText = /(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*/.source;
/** $$, $NAME, ${EXPRESSION}, or a ${ that is not closed. */
const reference = new RegExp(String.raw`\$(?:\$|(${variableName})|\{(${balancedText})\}|\{)`, 'gi');
const expressionParts = new RegExp(`^(?<name>${variableName})(?:(?<colon>:?)(?<operator>[-+?])(?<word>.*))?$`, 'is');

function expand(expression: string, variables: Variables): string {
  const { name, colon, operator, word = '' } = expressionParts.exec(expression)?.groups ?? {};
  if (!name) throw new Error('invalid interpolation format. You may need to escape any $ with another $');

  const value = variables.get(name);
  // With a colon, an empty variable counts as unset.
  const isSet = value !== undefined && !(colon && value === '');
  if (operator === '+') return isSet ? interpolate(word, variables) : '';
  if (isSet) return value;

  if (operator === '-') return interpolate(word, variables);
  if (operator === '?') {
    const problem = `required variable ${name} is missing a value`;
    const reason = interpolate(word, variables);
    throw new UnsetVariableError(reason ? `${problem}: ${reason}` : problem);
  }
  variables.onUnset(name);
  return '';
}

export function interpolate(text: string, variables: Variables): string {
  return text.replace(reference, (match, bareName?: string, expression?: string) => {
    const value = match === '$$' ? '$' : expand(bareName ?? expression ?? '', variables);
    variables.countSize(value.length);
    return value;
  });
}
