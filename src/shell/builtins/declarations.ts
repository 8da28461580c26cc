// Builtins that manage variables: export, declare, local, readonly, unset, let and getopts.

import { BuiltinError, type CommandContext, err, out, type ShellCommand } from '../command.ts';
import { assignArray, assignText } from '../interpreter/assign.ts';
import { expander } from '../interpreter/execute.ts';
import { arithmetic, expandToString, wordFrom } from '../interpreter/expand.ts';
import { declarationOf, doubleQuoted } from '../interpreter/quoting.ts';
import { Reference, splitSubscript } from '../interpreter/values.ts';
import { checkName, parseOptions, report } from './arguments.ts';

const assignment = /^(?<target>\w+(?:\[.*?\])?)(?<append>\+)?=(?<value>.*)$/s;

/** `added` and `removed` are option letters. */
function declare(arg: string, added: string, removed: string, { state, arrays }: CommandContext): void {
  const { target = arg, append, value } = assignment.exec(arg)?.groups ?? {};
  checkName(target, arg);
  const [name, index] = splitSubscript(target);
  const { attributes, variables, locals } = state;
  if (locals && !added.includes('g') && !locals.has(name)) {
    // A readonly local may be shadowed, as in a recursive function.
    const functionDepth = state.calls.filter((call) => call.name !== 'source').length;
    if (attributes.r.has(name) && functionDepth === 1) {
      throw new BuiltinError(`${name}: readonly variable`);
    }
    locals.set(name, state.save(name));
    variables.delete(name);
    for (const letter of ['i', 'l', 'r', 'u'] as const) attributes[letter].delete(name);
  }

  if (attributes.r.has(name) && (removed.includes('r') || added.includes('n'))) {
    throw new BuiltinError(`${name}: readonly variable`);
  }
  if (!variables.has(name)) variables.set(name, undefined);
  if (added.includes('n')) {
    const to = value ?? state.get(name);
    if (!to) throw new BuiltinError(`${name}: a reference without a target is not supported`);
    variables.set(name, new Reference(to));
    return;
  }

  for (const letter of ['i', 'l', 'u', 'x'] as const) {
    if (added.includes(letter)) attributes[letter].add(name);
    if (removed.includes(letter)) attributes[letter].delete(name);
  }
  if (added.includes('A') && !(state.value(name) instanceof Map)) state.set(name, new Map());
  else if (added.includes('a') && !Array.isArray(state.value(name))) state.set(name, state.all(name));

  const entries = arrays?.get(name);
  const isArray = added.includes('a') || added.includes('A');
  if (isArray && value?.startsWith('(') && value.endsWith(')')) {
    throw new BuiltinError(`${name}: a quoted array is not supported; use eval`);
  }
  if (entries) assignArray(name, entries, Boolean(append), state);
  else if (value !== undefined) assignText(name, index, value, Boolean(append), state);
  if (added.includes('r')) attributes.r.add(name);
}

function printFunctions(names: string[], withBodies: boolean, run: CommandContext): number {
  const { functions } = run.state;
  const listed = names.length > 0 ? names : [...functions.keys()].sort();
  for (const name of listed) {
    const { body, source } = functions.get(name) ?? {};
    if (!body) continue;
    if (withBodies) out(run, `${name} () \n${source?.slice(body.pos, body.end)}\n`);
    else if (names.length > 0) out(run, `${name}\n`);
    else out(run, `declare -f ${name}\n`);
  }
  return names.every((name) => functions.has(name)) ? 0 : 1;
}

/** Prints the variables that have all the attributes among the option `letters`. */
function printVariables(command: string, letters: string, run: CommandContext): void {
  const { state } = run;
  if (command === 'export') {
    for (const [name, value] of Object.entries(state.environment()).sort()) {
      out(run, `declare -x ${name}=${doubleQuoted(value)}\n`);
    }
    return;
  }

  const scope = command === 'local' && state.locals ? state.locals : state.variables;
  const attributes = [...letters].filter((letter) => letter !== 'g' && letter !== 'p');
  for (const name of [...scope.keys()].sort()) {
    if (!state.variables.has(name)) continue;
    const hasAll = attributes.every((letter) => state.attributesOf(name).includes(letter));
    if (hasAll) out(run, `${declarationOf(name, state)}\n`);
  }
}

const declaration =
  (command: string, implied = ''): ShellCommand =>
  async (args, run) => {
    const { state } = run;
    if (command === 'local' && !state.locals) throw new BuiltinError('can only be used in a function');
    const withoutRemovals = args.filter((arg) => !arg.startsWith('+'));
    const { flags, operands } = parseOptions(withoutRemovals, 'aAfFgilnprux', 'tI');
    let removed = args.filter((arg) => arg.startsWith('+')).join('');
    if (command === 'export' && flags.has('n')) {
      flags.delete('n');
      removed = 'x';
    }
    const added = [...flags.keys(), implied].join('');

    const isForFunctions = flags.has('f') || flags.has('F');
    const setsAttribute = operands.length > 0 && /[xr]/.test(added);
    if (isForFunctions && !setsAttribute) return printFunctions(operands, !flags.has('F'), run);
    if (operands.length === 0) printVariables(command, added, run);

    let code = 0;
    for (const operand of operands) {
      if (flags.has('f')) {
        if (!state.functions.has(operand)) code = report(run, `${command}: ${operand}: not a function`);
        else if (added.includes('x') && removed) state.exported.delete(operand);
        else if (added.includes('x')) state.exported.add(operand);
        else err(run, 'warning: readonly functions are not supported, so it can still be redefined.\n');
      } else if (flags.has('p')) {
        const line = declarationOf(operand, state);
        if (line) out(run, `${line}\n`);
        else code = report(run, `${command}: ${operand}: not found`);
      } else {
        try {
          declare(operand, added, removed, run);
        } catch (error) {
          if (!(error instanceof BuiltinError)) throw error;
          code = report(run, `${command}: ${error.message}`);
        }
      }
    }
    return code;
  };

const unset: ShellCommand = async (args, run) => {
  const { state } = run;
  const { flags, operands } = parseOptions(args, 'fvn');
  for (const operand of operands) {
    const [name, index] = splitSubscript(operand);
    if (flags.has('n')) state.variables.delete(name);
    else if (flags.has('f') || (!flags.has('v') && !state.variables.has(name))) state.functions.delete(name);
    else if (index === undefined || index === '@' || index === '*') state.unset(name);
    else state.unset(name, state.keyOf(name, await expandToString(wordFrom(index), expander(run))));
  }
  return 0;
};

const calculate: ShellCommand = async (args, run) => {
  if (args.length === 0) throw new BuiltinError('expression expected');
  let value = 0n;
  for (const arg of args) value = await arithmetic(arg, expander(run));
  return value === 0n ? 1 : 0;
};

/** Parses the next option of a script's arguments. OPTIND is the index of the next argument. */
const getopts: ShellCommand = async (args, run) => {
  const { state } = run;
  const [optionString = '', name = 'REPLY', ...given] = args;
  const words = given.length > 0 ? given : state.positional;
  const at = Number(state.get('OPTIND') ?? 1);
  if (at !== state.option.index) state.option = { index: at, letter: 1 };
  const word = words[at - 1] ?? '';
  const advance = (code: number, index: number) => {
    state.option = { index, letter: 1 };
    state.set('OPTIND', String(index));
    return code;
  };
  if (!/^-./.test(word) || word === '--') {
    state.set(name, '?');
    return advance(1, word === '--' ? at + 1 : at);
  }

  const letter = word[state.option.letter] ?? '';
  const isLastLetter = state.option.letter + 1 >= word.length;
  const isKnown = letter !== ':' && optionString.includes(letter);
  const quiet = optionString.startsWith(':');
  state.unset('OPTARG');
  const reject = (what: string, sign: string) => {
    if (quiet) state.set('OPTARG', letter);
    else err(run, `${state.name}: ${what} -- ${letter}\n`);
    state.set(name, quiet ? sign : '?');
  };
  const searchFrom = quiet ? 1 : 0;
  const takesArgument = isKnown && optionString[optionString.indexOf(letter, searchFrom) + 1] === ':';
  if (takesArgument) {
    const value = isLastLetter ? words[at] : word.slice(state.option.letter + 1);
    if (value === undefined) {
      reject('option requires an argument', ':');
    } else {
      state.set(name, letter);
      state.set('OPTARG', value);
    }
    const usedNextWord = isLastLetter && value !== undefined;
    return advance(0, usedNextWord ? at + 2 : at + 1);
  }

  if (!isKnown) reject('illegal option', '?');
  else state.set(name, letter);
  if (isLastLetter) return advance(0, at + 1);
  state.option.letter++;
  state.set('OPTIND', String(at));
  return 0;
};

export const declarations: Record<string, ShellCommand> = {
  export: declaration('export', 'gx'),
  declare: declaration('declare'),
  typeset: declaration('typeset'),
  local: declaration('local'),
  readonly: declaration('readonly', 'gr'),
  unset,
  let: calculate,
  getopts,
};
