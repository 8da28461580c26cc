// The builtins that change the shell's settings: set, shopt and umask.

import { BuiltinError, err, out, type ShellCommand } from '../command.ts';
import { type Option, setOptions, shoptOptions } from '../interpreter/options.ts';
import { declarationOf, quotedIfNeeded } from '../interpreter/quoting.ts';
import { parseOptions, report } from './arguments.ts';

// Settings of history, completion and line editing are common in ~/.bashrc, and change no command's result.
const inertSet = /^([bmH]|emacs|histexpand|history|ignoreeof|monitor|notify)$/;
const inertShopt =
  /^(autocd|cdspell|checkhash|checkwinsize|cmdhist|dir(expand|spell)|expand_aliases|hist(append|reedit|verify)|hostcomplete|lithist|no_empty_cmd_completion|progcomp)$/;
const ignoredSet = /^([pvPT]|functrace|physical|posix|privileged|verbose|vi)$/;
/** Ignoring these would run commands that bash does not run. */
const unsupportedSet = /^([knt]|keyword|noexec|onecmd)$/;

const row = (name: string, on = false) => `${name.padEnd(15)}\t${on ? 'on' : 'off'}\n`;
const setCommand = (name: string, on = false) => `set ${on ? '-' : '+'}o ${name}\n`;
const setNames = Object.keys(setOptions).sort() as (keyof typeof setOptions)[];

export const set: ShellCommand = async (args, run) => {
  const { state } = run;
  if (args.length === 0)
    for (const name of [...state.variables.keys()].sort()) {
      const value = state.value(name);
      if (typeof value === 'string') out(run, `${name}=${value && quotedIfNeeded(value)}\n`);
      else if (value) out(run, `${declarationOf(name, state)?.replace(/^declare \S+ /, '')}\n`);
    }
  for (let i = 0; i < args.length; i++) {
    const arg = args[i]!;
    const on = arg.startsWith('-');
    if (arg === '--' || !/^[-+]/.test(arg)) {
      state.setArguments(args.slice(arg === '--' ? i + 1 : i));
      break;
    }
    for (const letter of arg.slice(1)) {
      const word = letter === 'o' ? args[++i] : letter;
      const name = setNames.find((each) => (letter === 'o' ? each : setOptions[each]) === word);
      if (name) state.options[name] = on;
      else if (word === undefined)
        for (const each of setNames) out(run, (on ? row : setCommand)(each, state.options[each]));
      else if (ignoredSet.test(word)) {
        if (on) err(run, `warning: set: ${word} is not supported, and has no effect.\n`);
      } else if (unsupportedSet.test(word)) {
        if (on) throw new Error(`${letter === 'o' ? '' : '-'}${word}: not supported`);
      } else if (!inertSet.test(word))
        throw new Error(letter === 'o' ? `${word}: invalid option name` : `-${word}: invalid option`);
    }
  }
  return 0;
};

export const shopt: ShellCommand = async (args, run) => {
  const { flags, operands } = parseOptions(args, 'supqo');
  const { options } = run.state;
  const wanted = flags.has('s') ? true : flags.has('u') ? false : undefined;
  const known: readonly string[] = flags.has('o') ? setNames : shoptOptions;
  const isListing = operands.length === 0;
  if (flags.has('o') && wanted !== undefined && !isListing)
    return set(
      operands.flatMap((name) => [wanted ? '-o' : '+o', name]),
      run,
    );
  let code = 0;
  for (const name of (isListing ? known : operands) as Option[]) {
    const on = options[name] === true;
    if (
      !known.includes(name) &&
      !(flags.has('o') ? [inertSet, ignoredSet, unsupportedSet] : [inertShopt]).some((each) => each.test(name))
    )
      code = report(run, `shopt: ${name}: invalid or unsupported shell option name`);
    else if (wanted !== undefined && !isListing) options[name] = wanted;
    else if (wanted !== !on) {
      const command = flags.has('o') ? setCommand(name, on) : `shopt -${on ? 's' : 'u'} ${name}\n`;
      if (!flags.has('q')) out(run, flags.has('p') ? command : row(name, on));
      if (!on && !isListing) code = 1;
    }
  }
  return code;
};

/** Applies a symbolic clause such as `go-w`, which names permissions and not mask bits. */
function applyClause(mask: number, clause: string): number {
  const [, who = '', operator = '', letters = '', invalid] = /^([ugoa]*)([-+=]?)([rwx]*)(.?)/.exec(clause) ?? [];
  if (!operator) throw new BuiltinError(`\`${letters[0] ?? invalid}': invalid symbolic mode operator`);
  if (invalid) throw new BuiltinError(`\`${invalid}': invalid symbolic mode character`);
  const bitsOf = (text: string, bits: Record<string, number>) => [...text].reduce((sum, key) => sum | bits[key]!, 0);
  const users = bitsOf(who || 'a', { u: 0o700, g: 0o070, o: 0o007, a: 0o777 });
  const permissions = users & bitsOf(letters, { r: 0o444, w: 0o222, x: 0o111 });
  if (operator === '-') return mask | permissions;
  return (operator === '=' ? mask | users : mask) & ~permissions;
}

export const umask: ShellCommand = async (args, run) => {
  const { flags, operands } = parseOptions(args, 'S', 'p');
  const [mask] = operands;
  const current = run.state.umask;
  const allowed = (shift: number) => [...'rwx'].filter((_, bit) => !((current >> shift) & (4 >> bit))).join('');
  const symbolic = `u=${allowed(6)},g=${allowed(3)},o=${allowed(0)}`;
  if (mask === undefined) out(run, `${flags.has('S') ? symbolic : current.toString(8).padStart(4, '0')}\n`);
  else if (/^0*[0-7]{1,3}$/.test(mask)) run.state.umask = Number.parseInt(mask, 8);
  else if (/^\d/.test(mask)) throw new BuiltinError(`${mask}: octal number out of range`);
  else run.state.umask = mask.split(',').reduce(applyClause, current);
  return 0;
};
