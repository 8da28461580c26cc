// The builtins that change the shell's settings: set, shopt and umask.

import { BuiltinError, type CommandContext, err, out, type ShellCommand } from '../command.ts';
import { type Option, setOptions, shoptOptions } from '../interpreter/options.ts';
import { declarationOf, quotedIfNeeded } from '../interpreter/quoting.ts';
import { parseOptions, report } from './arguments.ts';

// Settings of history, completion and line editing are common in ~/.bashrc, and change no command's result.
const inertSet = /^([bmH]|emacs|histexpand|history|ignoreeof|monitor|notify)$/;
const inertShopt =
  /^(autocd|cdspell|checkhash|checkwinsize|cmdhist|dir(expand|spell)|hist(append|reedit|verify)|hostcomplete|lithist|no_empty_cmd_completion|progcomp)$/;
const ignoredSet = /^([pvPT]|functrace|physical|posix|privileged|verbose|vi)$/;
/** Ignoring these would run commands that bash does not run. */
const unsupportedSet = /^([knt]|keyword|noexec|onecmd)$/;

const row = (name: string, on = false) => `${name.padEnd(15)}\t${on ? 'on' : 'off'}\n`;
const setCommand = (name: string, on = false) => `set ${on ? '-' : '+'}o ${name}\n`;
const shoptCommand = (name: string, on: boolean) => `shopt -${on ? 's' : 'u'} ${name}\n`;
const setNames = Object.keys(setOptions).sort() as (keyof typeof setOptions)[];

function printVariables(run: CommandContext): void {
  const { state } = run;
  for (const name of [...state.variables.keys()].sort()) {
    const value = state.value(name);
    if (typeof value === 'string') {
      const quoted = value === '' ? '' : quotedIfNeeded(value);
      out(run, `${name}=${quoted}\n`);
    } else if (value) {
      const assignment = declarationOf(name, state)?.replace(/^declare \S+ /, '');
      out(run, `${assignment}\n`);
    }
  }
}

/** `word` is an option's letter, or its long name after -o. */
function setOption(word: string, { on, isLong }: { on: boolean; isLong: boolean }, run: CommandContext): void {
  const name = setNames.find((each) => (isLong ? each : setOptions[each]) === word);
  if (name) {
    run.state.options[name] = on;
  } else if (ignoredSet.test(word)) {
    if (on) err(run, `warning: set: ${word} is not supported, and has no effect.\n`);
  } else if (unsupportedSet.test(word)) {
    if (on) throw new Error(isLong ? `${word}: not supported` : `-${word}: not supported`);
  } else if (!inertSet.test(word)) {
    throw new Error(isLong ? `${word}: invalid option name` : `-${word}: invalid option`);
  }
}

export const set: ShellCommand = async (args, run) => {
  const { state } = run;
  if (args.length === 0) printVariables(run);
  for (let i = 0; i < args.length; i++) {
    const arg = args[i]!;
    const on = arg.startsWith('-');
    if (arg === '--' || !/^[-+]/.test(arg)) {
      state.setArguments(args.slice(arg === '--' ? i + 1 : i));
      break;
    }
    for (const letter of arg.slice(1)) {
      const isLong = letter === 'o';
      if (isLong) i++;
      const word = isLong ? args[i] : letter;
      if (word === undefined) {
        const format = on ? row : setCommand;
        for (const name of setNames) out(run, format(name, state.options[name]));
      } else {
        setOption(word, { on, isLong }, run);
      }
    }
  }
  return 0;
};

export const shopt: ShellCommand = async (args, run) => {
  const { flags, operands } = parseOptions(args, 'supqo');
  const { options } = run.state;
  const hasValue = flags.has('s') || flags.has('u');
  const wanted = flags.has('s');
  const known: readonly string[] = flags.has('o') ? setNames : shoptOptions;
  const tolerated = flags.has('o') ? [inertSet, ignoredSet, unsupportedSet] : [inertShopt];
  const isListing = operands.length === 0;
  const isChange = hasValue && !isListing;
  if (flags.has('o') && isChange) {
    const setArgs = operands.flatMap((name) => [wanted ? '-o' : '+o', name]);
    return set(setArgs, run);
  }

  let code = 0;
  for (const name of (isListing ? known : operands) as Option[]) {
    const on = options[name] === true;
    if (!known.includes(name) && !tolerated.some((pattern) => pattern.test(name))) {
      code = report(run, `shopt: ${name}: invalid or unsupported shell option name`);
    } else if (isChange) {
      options[name] = wanted;
    } else if (!hasValue || wanted === on) {
      const command = flags.has('o') ? setCommand(name, on) : shoptCommand(name, on);
      if (!flags.has('q')) out(run, flags.has('p') ? command : row(name, on));
      if (!on && !isListing) code = 1;
    }
  }
  return code;
};

const symbolicClause = /^(?<who>[ugoa]*)(?<operator>[-+=]?)(?<letters>[rwx]*)(?<invalid>.?)/;
const userBits = { u: 0o700, g: 0o070, o: 0o007, a: 0o777 };
const permissionBits = { r: 0o444, w: 0o222, x: 0o111 };

function formatSymbolic(mask: number): string {
  const allowed = (users: number) =>
    Object.entries(permissionBits)
      .filter(([, bits]) => (mask & users & bits) === 0)
      .map(([letter]) => letter)
      .join('');
  return `u=${allowed(userBits.u)},g=${allowed(userBits.g)},o=${allowed(userBits.o)}`;
}

/** Applies a symbolic clause such as `go-w`, which names permissions and not mask bits. */
function applyClause(mask: number, clause: string): number {
  const { who, operator, letters = '', invalid } = symbolicClause.exec(clause)?.groups ?? {};
  if (!operator) throw new BuiltinError(`\`${letters[0] ?? invalid}': invalid symbolic mode operator`);
  if (invalid) throw new BuiltinError(`\`${invalid}': invalid symbolic mode character`);
  const bitsOf = (text: string, bits: Record<string, number>) => [...text].reduce((sum, key) => sum | bits[key]!, 0);
  const users = bitsOf(who || 'a', userBits);
  const permissions = users & bitsOf(letters, permissionBits);
  if (operator === '-') return mask | permissions;
  return (operator === '=' ? mask | users : mask) & ~permissions;
}

export const umask: ShellCommand = async (args, run) => {
  const { flags, operands } = parseOptions(args, 'S', 'p');
  const [mask] = operands;
  const current = run.state.umask;
  if (mask === undefined) {
    const text = flags.has('S') ? formatSymbolic(current) : current.toString(8).padStart(4, '0');
    out(run, `${text}\n`);
    return 0;
  }

  if (/^0*[0-7]{1,3}$/.test(mask)) run.state.umask = Number.parseInt(mask, 8);
  else if (/^\d/.test(mask)) throw new BuiltinError(`${mask}: octal number out of range`);
  else run.state.umask = mask.split(',').reduce(applyClause, current);
  return 0;
};
