// Parameter expansion: ${name} and its operators.

import type { ParameterExpansionPart, Word } from 'unbash';
import { expandEscapes } from '../builtins/escapes.ts';
import { ExpansionError, FatalError } from '../command.ts';
import { evaluate } from './arithmetic.ts';
import type { Piece } from './field-splitting.ts';
import { checkLength } from './limits.ts';
import { Pattern } from './pattern.ts';
import { declarationOf, singleQuoted } from './quoting.ts';
import type { State } from './state.ts';
import { Reference, splitSubscript } from './values.ts';

/** Expands the words inside the braces. */
interface Operands {
  text(word: Word): Promise<string>;
  pattern(word: Word): Promise<string>;
  pieces(word: Word, quoted: boolean): Promise<Piece[]>;
}

/** Indexable by code point. Only text with surrogate pairs needs to be split. */
const charactersOf = (text: string) => (/[\ud800-\udbff]/.test(text) ? [...text] : text);
const badSubstitution = ({ text }: ParameterExpansionPart) => new ExpansionError(`${text}: bad substitution`);

export async function expandParameter(
  part: ParameterExpansionPart,
  state: State,
  quoted: boolean,
  operands: Operands,
): Promise<Piece[]> {
  const { operation, prefix } = part;
  let name = part.parameter;
  let index = part.index && (await operands.text(part.index));
  const piece = (text: string): Piece => ({ text, quoted, pattern: !quoted, split: !quoted });
  const listed = (list: string[], isJoined = (index ?? name) === '*'): Piece[] =>
    quoted && isJoined
      ? [piece(list.join(state.separator))]
      : list.map((text, i) => ({ ...piece(text), next: i < list.length - 1, isJoined }));
  const isList = () => /^[@*]$/.test(index ?? name);
  const key = () => index && state.keyOf(name, index);
  if (operation?.type === 'Unknown' || !name) throw badSubstitution(part);
  if (operation?.type === 'Names') {
    const names = [...state.variables.keys()].filter((each) => each.startsWith(name));
    return listed(names.sort(), operation.operator === '*');
  }
  if (prefix === '!') {
    if (isList()) return listed(state.keys(name));
    if (state.variables.get(name) instanceof Reference) return [piece(state.resolveName(name))];
    [name, index] = splitSubscript(state.getAt(name, key()) ?? '');
  }
  if (prefix === '#' && isList()) {
    const array = state.value(name);
    if (array instanceof Map) return [piece(String(array.size))];
  }

  const result = (list: string[]) => (isList() ? listed(list) : [piece(list[0] ?? '')]);
  const values = isList() ? state.all(name) : [state.getAt(name, key())].filter((each) => each !== undefined);
  if (operation?.type === 'Default') {
    const { operator, operand } = operation;
    const rejectsEmpty = operator.startsWith(':');
    const isMissing = values.length === 0 || (rejectsEmpty && values.length === 1 && values[0] === '');
    const usesOperand = operator.endsWith('+') ? !isMissing : isMissing;
    if (!usesOperand) return result(values);
    if (operator.endsWith('?')) {
      const defaultMessage = rejectsEmpty ? 'parameter null or not set' : 'parameter not set';
      const message = (await operands.text(operand)) || defaultMessage;
      throw new FatalError(`${name}: ${message}`);
    }
    if (!operator.endsWith('=')) {
      const pieces = await operands.pieces(operand, quoted);
      return [piece(''), ...pieces.map((each) => ({ ...each, split: !each.quoted }))];
    }
    state.setAt(name, key(), await operands.text(operand));
    return [piece(state.getAt(name, key()) ?? '')];
  }

  if (values.length === 0 && !isList() && state.options.nounset) {
    const variable = index ? `${name}[${index}]` : name;
    throw new FatalError(`${variable}: unbound variable`);
  }
  if (prefix === '#') {
    const counted = isList() ? values : charactersOf(values[0] ?? '');
    return [piece(String(counted.length))];
  }
  if (!operation) return result(values);
  if (operation.type === 'Slice') {
    const number = async (word: Word) => Number(evaluate(await operands.text(word), state));
    const offset = await number(operation.offset);
    const length = operation.length ? await number(operation.length) : Number.POSITIVE_INFINITY;
    const array = state.value(name);
    // Offsets count the holes of a sparse array, and the positional parameters start at $0.
    const arrayElements = Array.isArray(array) ? array : values;
    const elements = index ? arrayElements : [state.name, ...values];
    const all = isList() ? elements : charactersOf(values[0] ?? '');
    if (-offset > all.length || offset > all.length) return result([]);
    const rest = all.slice(offset);
    const minLength = isList() ? 0 : -rest.length;
    if (length < minLength && values.length > 0) throw new ExpansionError(`${length}: substring expression < 0`);
    if (typeof rest === 'string') return result([rest.slice(0, length)]);
    const selected = Object.values(rest).slice(0, length);
    return result(isList() ? selected : [selected.join('')]);
  }
  if (operation.type === 'Transform' && operation.operand.value === 'a') return [piece(state.attributesOf(name))];
  if (operation.type === 'Transform' && operation.operand.value === 'A') {
    if (state.attributesOf(name)) return [piece(declarationOf(name, state) ?? '')];
    const assignments = values.map((each) => `${name}=${singleQuoted(each)}`);
    return [piece(assignments.join(''))];
  }

  const transform = await transformOf(part, state, operands);
  let length = 0;
  return result(
    values.map((value) => {
      const text = transform(value);
      length += text.length;
      checkLength(length);
      return text;
    }),
  );
}

type Transform = (value: string) => string;
const upper: Transform = (value) => value.toUpperCase();
const lower: Transform = (value) => value.toLowerCase();
const transforms = new Map<string, Transform>([
  ['Q', singleQuoted],
  ['U', upper],
  ['L', lower],
  ['u', (value) => value.replace(/./u, upper)],
  ['E', expandEscapes],
]);

async function transformOf(part: ParameterExpansionPart, { options }: State, operands: Operands): Promise<Transform> {
  const { operation } = part;
  if (operation?.type === 'Remove') {
    const pattern = new Pattern(await operands.pattern(operation.operand));
    return (value) => pattern.remove(value, operation.operator);
  }
  if (operation?.type === 'Replace') {
    const pattern = new Pattern(await operands.pattern(operation.pattern), options.nocasematch);
    const pieces = await operands.pieces(operation.replacement, false);
    // An unquoted & stands for the match.
    const fill = (text: string, match: string) => text.replace(/\\([\\&])|&/g, (_, escaped) => escaped ?? match);
    const replacement = (match: string) =>
      pieces.map(({ text, quoted }) => (quoted || !options.patsub_replacement ? text : fill(text, match))).join('');
    return (value) => pattern.replace(value, operation.operator, replacement);
  }
  if (operation?.type === 'CaseModification') {
    const { operator, operand } = operation;
    const convert = operator.startsWith('^') ? upper : lower;
    const convertsAll = operator.length === 2;
    if (convertsAll && !operand) return convert;
    const source = operand ? await operands.pattern(operand) : undefined;
    const pattern = new Pattern(source || '?');
    const convertIfMatching = (char: string) => (pattern.matches(char) ? convert(char) : char);
    return (value) => value.replace(convertsAll ? /./gu : /^./u, convertIfMatching);
  }
  const transform = operation?.type === 'Transform' ? transforms.get(operation.operand.value) : undefined;
  if (!transform) throw badSubstitution(part);
  return transform;
}
