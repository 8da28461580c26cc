// Compiles a yq expression to jq. The two look alike, but differ in tokens, precedence and many operators.

import {
  applyTo,
  binary,
  checkInOrder,
  completeOf,
  copied,
  type Effect,
  type Expression,
  effectOn,
  inspected,
  inspectedAt,
  isSelection,
  literal,
  originOf,
  overAll,
  pipe,
  read,
  readOnly,
  tested,
  tracked,
  union,
  visitsOf,
} from './expression.ts';
import type { Notations } from './notation.ts';
import { functions, unsupported } from './prelude.ts';

export interface Environment {
  /** The JSON for env(NAME), strenv(NAME), load("FILE") or load_str("FILE"). */
  resolve(operator: string, argument: string): string;
  /**
   * Collects the operators that affect printing, such as "explode", "merge" and "comments". Also "acrossDocuments",
   * if eval-all would combine documents in a way that `combined` does not cover.
   */
  used: Set<string>;
  notations: Notations;
  /** Collects the operations whose result may differ from yq's. */
  uncertain: Set<string>;
}

const stringToken = String.raw`"(?:\\\([^)]*\)|\\.|[^"\\])*"`;
const stringPart = /\\\(((?:[^()]|\([^()]*\))*)\)|\\(.)|[^\\]+/gs;
const tokenPattern = new RegExp(
  String.raw`\s+|#.*|(\.?${stringToken}|\.\.\.?|\.[^\s;{}:[\],|.()=!?"]*|0x[\da-fA-F]+|0o[0-7]+|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?|[$@]?\w+|\*=?[+?dn]*(?!\w)|[=!<>|+*-]=|//|\S)`,
  'g',
);
const precedences: [RegExp, number][] = [
  [/^,$/, 10],
  [/^(and|or)$/, 20],
  [/^\|$/, 30],
  [/^(as|[=!<>|+-]?=|[<>]|\*=.*)$/, 40],
  [/^(\/\/|[-+/%]|\*.*)$/, 42],
];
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
/** The same goes for their arguments. */
const textOperators = /^(test|match|capture|sub|split)$/;
const maxTokens = 5000;

function iterationEffects(name: string, argument: Expression): string | undefined {
  if (name === 'withentries')
    return union(effectOn('.[]', 'copy'), argument.effects && `_untracked(to_entries[]; ${argument.effects})`);
  const each = pipe({ jq: '.[]' }, argument);
  if (name === 'map') return copied(each);
  if (name === 'mapvalues') return union(inspected({ jq: '.' }), each.effects);
  return union(
    read({ jq: '.' }),
    name.endsWith('by') ? inspected(each) : conditions.test(name) ? tested(each) : each.effects,
  );
}

/** Throws for a syntax error or an unsupported operator. */
export function compile(source: string, environment: Environment): Expression {
  const tokens = [...source.matchAll(tokenPattern)].flatMap(([, token]) => token ?? []);
  if (tokens.length > maxTokens) throw new Error('the expression is too long');
  const accept = (token: string) => tokens[0] === token && tokens.shift();
  const unexpected = (token: string | undefined) =>
    new Error(
      /^@?[a-z]/i.test(token ?? '')
        ? `invalid input text "${token}": it is not a file, or an operator that is supported here`
        : `bad expression, please check expression syntax ${token ? `near ${token}` : 'at its end'}`,
    );
  function expect(token: string): void {
    if (!accept(token)) throw unexpected(tokens[0]);
  }

  function parse(minimum = 0): Expression {
    let left = postfix(primary());
    for (;;) {
      const [operator = ''] = tokens;
      const precedence = precedences.find(([pattern]) => pattern.test(operator))?.[1] ?? 0;
      if (precedence <= minimum) return left;
      tokens.shift();
      if (operator === 'as') {
        left = binding(left);
        continue;
      }
      // Operators of equal precedence associate to the right in yq. For pipes it makes no difference.
      const right = parse(precedence - Number(operator !== '|'));
      if (operator === '|' ? isSelection(left) && right.combined : /[=<>-]/.test(operator) && isSelection(right))
        environment.used.add('acrossDocuments');
      if (operator.startsWith('*')) environment.used.add('merge');
      if (operator.startsWith('+') && right.jq.startsWith('"')) environment.used.add('appendString');
      if (operator === ',' && [left, right].some(({ assigns, detached }) => assigns && !detached))
        environment.uncertain.add('an assignment next to ","');
      left = binary(operator, left, right);
    }
  }

  function binding(value: Expression): Expression {
    const name = tokens.shift();
    if (!name?.startsWith('$')) throw unexpected(name);
    if (accept('ireduce')) {
      const operands = callArguments();
      const [initial, step] = operands;
      const steps = operands.map(completeOf).join('; ');
      const reduce = (items: string) => `(reduce ${items} as ${name} (${steps}))`;
      const mergesRoots = value.jq === '(.)' && steps.includes('_multiply((.);');
      return {
        jq: reduce(completeOf(value)),
        crosses: '"roots"',
        combined: reduce(overAll(value, value.jq)),
        effects: union(
          copied(value),
          initial && step?.effects && `(${value.jq} as ${name} | _untracked(${initial.jq}; ${step.effects}))`,
        ),
        origin: mergesRoots ? '.' : 'empty',
      };
    }
    expect('|');
    if (isSelection(value)) environment.used.add('acrossDocuments');
    const body = parse(20);
    const bind = (jq: string, values = completeOf(value)) =>
      `(_or_else(${readOnly(values)}; _unbound) as ${name} | ${jq})`;
    return {
      jq: bind(completeOf(body)),
      withoutInput: body.withoutInput && bind(body.withoutInput, value.withoutInput ?? 'empty'),
      crosses: '"roots"',
      origin: bind(originOf(body)),
      detached: body.detached && bind(body.detached),
      effects: union(copied(value), body.effects && bind(body.effects)),
    };
  }

  function callArguments(commasSeparate = false): Expression[] {
    if (!accept('(') || accept(')')) return [];
    const all: Expression[] = [];
    do all.push(parse(commasSeparate ? 10 : 0));
    while (accept(';') || accept(','));
    expect(')');
    return all;
  }

  function stringLiteral(token: string): string {
    const escapes: Record<string, string> = { n: '\n', t: '\t', r: '\r', '"': '"', '\\': '\\' };
    const parts = token
      .slice(1, -1)
      .replace(stringPart, (text, code, escaped) =>
        code
          ? `\\(_or_else(${completeOf(compile(code, environment))}; "") | tostring)`
          : JSON.stringify(escapes[escaped] ?? text).slice(1, -1),
      );
    return `"${parts}"`;
  }

  function field(token: string): Expression {
    const name = token.slice(1);
    return {
      jq: name ? `_get(${name.startsWith('"') ? stringLiteral(name) : JSON.stringify(name)}; $_readOnly)` : '(.)',
    };
  }

  function index(target: Expression): Expression {
    if (accept(']'))
      return pipe(target, { jq: '.[]?', lists: '.', visits: '(select(. == null and ($_readOnly | not)) | [null])' });
    const from = tokens[0] === ':' ? '0' : parse().jq;
    const to = accept(':') && (tokens[0] === ']' ? 'null' : parse().jq);
    expect(']');
    if (to)
      return {
        jq: `(${target.jq})[${from}:${to}]`,
        origin: originOf(target),
        movesItems: true,
        effects: inspected(target),
      };
    return {
      jq: `(${from} as $_key | ${target.jq} | _get($_key; $_readOnly))`,
      detached: target.detached,
      effects: /^\(\d+\)$/.test(from)
        ? union(target.effects, effectOn(`${target.jq} | arrays | select(length <= ${from})[${from}]`, 'index'))
        : target.effects,
    };
  }

  function postfix(target: Expression): Expression {
    if (accept('[')) return postfix(index(target));
    if (accept('?')) return postfix({ jq: `(${target.jq})?` });
    return /^\.(?!\.)/.test(tokens[0] ?? '') ? postfix(pipe(target, field(tokens.shift()!))) : target;
  }

  function object(): Expression {
    const entries: [key: Expression, value: Expression][] = [];
    while (!accept('}')) {
      const key = parse(10);
      expect(':');
      entries.push([key, parse(10)]);
      accept(',');
    }
    const build = (jqOf: (part: Expression) => string) =>
      `_object([${entries.map(([key, value]) => `[{(${jqOf(key)} | tostring): (${jqOf(value)})}]`).join(', ')}])`;
    const values = entries.map(([, value]) => value);
    return {
      jq: `(${checkInOrder(values)} as $_checked | ${build(completeOf)})`,
      visits: union(...values.map(visitsOf)),
      withoutInput: build(({ withoutInput }) => withoutInput ?? 'empty'),
      origin: 'empty',
      effects: union(...entries.flatMap(([key, value]) => [read(key), copied(value)])),
    };
  }

  function call(token: string | undefined): Expression {
    const name = token?.toLowerCase().replaceAll('_', '') ?? '';
    if (/^(env|strenv|load|loadstr)$/.test(name)) {
      expect('(');
      const argument = tokens.shift() ?? '';
      if (!accept(')')) throw new Error(`${token} supports only a literal argument`);
      return literal(`(${environment.resolve(name, argument.replace(/^"|"$/g, ''))})`);
    }
    const target = functions.get(name);
    if (!target) throw unexpected(token);
    environment.used.add(name);
    const operands = callArguments(name === 'sub');
    const [first, second] = operands;
    const args = operands.map(completeOf).map((jq) => (conditions.test(name) || name === 'del' ? readOnly(jq) : jq));
    if (name === 'parent' && args.length > 0) throw new Error(`parent(N) ${unsupported}`);
    if (iterators.test(name) && args.at(-1)?.includes('$_path'))
      throw new Error(`key, path and parent are not supported inside ${token}`);
    if (name === 'with' && second) args.push(originOf(second));
    const jq = args.length > 0 ? `${target}(${args.join('; ')})` : target;
    return {
      jq: entryReaders.test(name) ? `(_unmerged("${token}") | ${jq})` : jq,
      effects: structural.test(name) ? first && read(first) : read({ jq: '.' }),
      visits: name === 'map' && first ? visitsOf(pipe({ jq: '.[]' }, first)) : 'empty',
      ...(/^(true|false|null)$/.test(name) && literal(jq)),
      ...(name === 'map' && first && { jq: `(if length == 0 then map(.) else [${applyTo('.[]', first)}] end)` }),
      ...(inspectors.test(name) && { effects: inspected({ jq: '.' }) }),
      ...(textOperators.test(name) && { effects: union(...[{ jq: '.' }, ...operands].map(inspected)) }),
      ...(/^(join|unique|sort|min|max)$/.test(name) && {
        effects: union(...[{ jq: '.[]' }, ...operands].map(inspected)),
      }),
      ...(/^(not|any|all)$/.test(name) && { effects: tested({ jq: name === 'not' ? '.' : '.[]' }) }),
      ...(name === 'select' && first && { effects: tested(first) }),
      ...(name === 'flatten' && { effects: inspectedAt({ jq: '.' }, 'recurse(.[] | arrays)') }),
      ...(constructors.test(name) && { detached: 'true' }),
      ...(replacers.test(name) && { detached: '(. == $_root)' }),
      ...(name === 'toentries' && { effects: effectOn('.[]', 'copy') }),
      ...(iterators.test(name) && first && { effects: iterationEffects(name, first) }),
      ...(name === 'explode' && first && { effects: effectOn(first.jq, 'explode') }),
      ...(name === 'del' && first && { effects: union(first.effects, tracked(first, 'delete')) }),
      ...(name === 'with' && first && second && { effects: pipe(first, second).effects }),
      ...(mutators.test(name) && { origin: '.' }),
      ...(listMutators.test(name) && { origin: '.', movesItems: true }),
    };
  }

  function primary(): Expression {
    const token = tokens.shift();
    if (token === '..' || token === '...') {
      if (!/^(comments|style)\|?=""$/.test(tokens.slice(0, 3).join(''))) {
        const findsScalars = /^\|select\((tag|type)=="!!(str|int|float|bool)"\)$/.test(tokens.slice(0, 7).join(''));
        if (token === '..')
          return {
            jq: `_descend($_root; $_inherited${findsScalars ? ' + [$_doc.aliases[][0]]' : ''}; ${findsScalars})`,
            effects: tracked({ jq: 'iterables' }, 'inspect'),
          };
        throw new Error('... is supported only before comments="" and style="". Use .. for all values');
      }
      const effect = tokens.splice(0, 3)[0] as Effect;
      environment.used.add(effect);
      return { jq: '(.)', effects: effectOn('.', effect) };
    }
    if (token === '{') return object();
    if (token === '[' && accept(']')) return literal('[]');
    if (token === '(' || token === '[') {
      const inner = parse();
      expect(token === '(' ? ')' : ']');
      return token === '('
        ? inner
        : {
            ...literal(`[${completeOf(inner)}]`),
            crosses: '"roots"',
            withoutInput: '[]',
            detached: '(. == $_root)',
            effects: copied(inner),
            visits: visitsOf(inner),
            combined: `[${overAll(inner, completeOf(inner))}]`,
          };
    }
    if (token?.startsWith('.')) return field(token);
    if (token && /^"./s.test(token))
      return {
        ...literal(stringLiteral(token)),
        effects: union(
          ...[...token.matchAll(stringPart)].map(([, code]) => code && inspected(compile(code, environment))),
        ),
        withoutInput: stringLiteral(token.replace(/\\\((?:[^()]|\([^()]*\))*\)/g, '')),
      };
    if (token === '~') return literal('null');
    if (token && /^-?\d/.test(token)) return literal(`(${environment.notations.encode(token)})`);
    if (!token || !/^\$\w/.test(token)) return call(token);
    const jq = `(select(${token} != _unbound) | ${token})`;
    return { jq, withoutInput: jq, apply: (input) => `([${input}] as $_ignored | ${jq})` };
  }

  const expression = tokens.length > 0 ? parse() : { jq: '.' };
  if (tokens.length > 0) throw unexpected(tokens[0]);
  return expression;
}
