// Compiles a call of a named operator, such as `select(...)`. Names are in lower case, without underscores.

import {
  applyTo,
  completeOf,
  copied,
  type Expression,
  effectOn,
  inspected,
  inspectedAt,
  literal,
  originOf,
  read,
  readOnly,
  tested,
  tracked,
  union,
  visitsOf,
} from './expression.ts';
import { pipe } from './operators.ts';
import { unsupported } from './prelude.ts';

interface Call {
  /** The name as the user wrote it. */
  token: string;
  name: string;
  /** The jq function that implements it. */
  target: string;
  operands: Expression[];
}

const constants = /^(true|false|null)$/;
const mutators = /^(del|delpaths|setpath|with|withentries|sortkeys|pick|omit|mapvalues)$/;
const listMutators = /^(map|filter|sort|sortby|unique|uniqueby|reverse)$/;
const conditions = /^(select|filter|anyc|allc)$/;
const constructors = /^(keys|map|filter)$/;
/** Their result takes the place of their input in its parent, so for a root it is outside the document. */
const replacers = /^(has|length|tag|type|kind|[df]i|(document|file)index|filename|tojson|@json|toentries)$/;
const iterators = /^(map|mapvalues|filter|first|with|withentries|anyc|allc|(sort|group|unique)by)$/;
/** They do not look at the values in their input, except through their arguments. */
const structural = /^(select|del|with|explode|true|false|null|key|path|splitdoc|[df]i|(document|file)index|filename)$/;
/** yq shows them a merge key as an entry named "<<". */
const entryReaders = /^(keys|toentries|withentries|pick|omit|contains|mapvalues)$/;
/** yq applies them to an alias itself, not to its value. */
const inspectors =
  /^(length|has|tag|type|kind|tostring|upcase|downcase|trim|omit|sortkeys|mapvalues|setpath|delpaths)$/;
/** yq applies them to an alias itself, whether it is their input or an argument. */
const textOperators = /^(test|match|capture|sub|split)$/;
/** yq applies them to the aliases among the items of their input, not to those aliases' values. */
const itemInspectors = /^(join|unique|sort|min|max)$/;

const input: Expression = { jq: '.' };
const items: Expression = { jq: '.[]' };

function iterationEffects(name: string, argument: Expression): string | undefined {
  if (name === 'withentries') {
    const onEntries = argument.effects && `_untracked(to_entries[]; ${argument.effects})`;
    return union(effectOn('.[]', 'copy'), onEntries);
  }
  const perItem = pipe(items, argument);
  if (name === 'map') return copied(perItem);
  if (name === 'mapvalues') return union(inspected(input), perItem.effects);
  if (name.endsWith('by')) return union(read(input), inspected(perItem));
  if (conditions.test(name)) return union(read(input), tested(perItem));
  return union(read(input), perItem.effects);
}

function effectsOf({ name, operands }: Call): string | undefined {
  const [first, second] = operands;
  if (first) {
    if (name === 'with' && second) return pipe(first, second).effects;
    if (name === 'del') return union(first.effects, tracked(first, 'delete'));
    if (name === 'explode') return effectOn(first.jq, 'explode');
    if (name === 'select') return tested(first);
    if (iterators.test(name)) return iterationEffects(name, first);
  }
  if (name === 'toentries') return effectOn('.[]', 'copy');
  if (name === 'flatten') return inspectedAt(input, 'recurse(.[] | arrays)');
  if (name === 'not') return tested(input);
  if (name === 'any' || name === 'all') return tested(items);
  if (itemInspectors.test(name)) return union(inspected(items), ...operands.map(inspected));
  if (textOperators.test(name)) return union(inspected(input), ...operands.map(inspected));
  if (inspectors.test(name)) return inspected(input);
  if (structural.test(name)) return first ? read(first) : undefined;
  return read(input);
}

function jqOf({ token, name, target, operands }: Call): string {
  let args = operands.map(completeOf);
  if (conditions.test(name) || name === 'del') args = args.map(readOnly);
  if (name === 'parent' && args.length > 0) throw new Error(`parent(N) ${unsupported}`);
  if (iterators.test(name) && args.at(-1)?.includes('$_path')) {
    throw new Error(`key, path and parent are not supported inside ${token}`);
  }
  if (name === 'with' && operands[1]) args.push(originOf(operands[1]));

  const jq = args.length > 0 ? `${target}(${args.join('; ')})` : target;
  return entryReaders.test(name) ? `(_unmerged("${token}") | ${jq})` : jq;
}

export function compileCall(call: Call): Expression {
  const { name } = call;
  const [first] = call.operands;
  const jq = jqOf(call);
  const result: Expression = constants.test(name) ? literal(jq) : { jq };
  result.effects = effectsOf(call);
  result.visits = 'empty';

  if (name === 'map' && first) {
    result.jq = `(if length == 0 then map(.) else [${applyTo('.[]', first)}] end)`;
    result.visits = visitsOf(pipe(items, first));
  }
  if (constructors.test(name)) result.detached = 'true';
  if (replacers.test(name)) result.detached = '(. == $_root)';
  if (mutators.test(name) || listMutators.test(name)) result.origin = '.';
  if (listMutators.test(name)) result.movesItems = true;
  return result;
}
