// Mistakes in how a command is split into arguments. They apply to every argv: a container's command line, exec probes
// and lifecycle hooks.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Container } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { type Observation, record } from '../../observation.ts';
import { argvCauses, processCauses } from './process-causes.ts';
import type { Suspect } from './suspects.ts';
import type { ContainerView } from './view.ts';
import { shownBy } from './wording.ts';

const shellOperator = /^(?:&&?|\|\|?|2?>>?|<|2>&1)$/;
const flagWithSpace = /^--?[a-z][\w.-]* +\S/i;
const quotedArgument = /^(?:--?[\w.-]+=)?(["']).*\1$/;
const shellVariable = /\$\{?[A-Z][A-Z\d_]+\}?/;
const fileUtility = /(?:^|\/)(?:cp|mv|rm|ls|cat|chmod|chown|tail)$/;
/** `-c`, alone or combined as in `-ec`. */
const commandFlag = /^-[a-z]*c[a-z]*$/;
const flagJoinedWithScript = /^-\w+\s/;
const shellName = /(?:^|\/)(?:a|ba|da|z)?sh$/;
const quotedScript = /^(["'])[^"']*\s[^"']*\1$/;
const positionalParameter = /\$\{?[\d@*]/;

export const isShell = (word: string) => shellName.test(word);

export const argvOf = ({ command = [], args = [] }: Container): string[] => [...command, ...args];

const usesSecrets = ({ env = [], envFrom = [] }: Container): boolean =>
  env.some(({ valueFrom }) => valueFrom?.secretKeyRef) || envFrom.some(({ secretRef }) => secretRef);

/** A container's expanded command line, with its own words as written if a $(VARIABLE) may come from a Secret. */
function printableArgv(spec: Container, argv: string[]): string[] {
  const own = argvOf(spec);
  return usesSecrets(spec) ? [...argv.slice(0, argv.length - own.length), ...own] : argv;
}

interface Mistake {
  type: keyof typeof argvCauses;
  word: string;
  other?: string;
  /** What an error about it would quote. */
  quotes: string[];
}

const mistake = (type: Mistake['type'], word: string, quotes = [word]): Mistake => ({ type, word, quotes });

function mistakeIn(argv: readonly string[]): Mistake | undefined {
  // The entrypoint script of an official image executes its arguments, unless they are options.
  if (argv[0] === 'docker-entrypoint.sh' && /^[^-]/.test(argv[1] ?? '')) return mistakeIn(argv.slice(1));
  const [program = '', ...args] = argv;
  if (/\s/.test(program)) return mistake('commandIsOneWord', program.trim());
  const shell = argv.findIndex(isShell);
  if (shell >= 0) return shellMistake(argv.slice(shell + 1));

  const operator = args.find((arg) => shellOperator.test(arg) || (arg === ';' && !args.includes('-exec')));
  if (operator) {
    const quotes = [` ${operator}`, `'${operator}'`, `"${operator}"`, `${program}:`];
    return { type: 'operatorWithoutShell', word: operator, other: program, quotes };
  }
  const joined = args.find((arg) => flagWithSpace.test(arg));
  if (joined) return mistake('flagJoinedWithValue', joined, joined.replace(/^-+/, '').split(/ +/));
  const quoted = args.find((arg) => quotedArgument.test(arg));
  if (quoted) return mistake('quotesWithoutShell', quoted, [quoted.slice(quoted.search(/["']/) + 1, -1)]);
  const variable = shellVariable.exec(args.join(' '))?.[0];
  if (variable) return mistake('variableWithoutShell', variable);
  const glob = args.find((arg) => arg.includes('*'));
  return glob && fileUtility.test(program) ? mistake('wildcardWithoutShell', glob) : undefined;
}

function shellMistake(args: readonly string[]): Mistake | undefined {
  const flag = args.findIndex((arg) => commandFlag.test(arg));
  const [first = ''] = args;
  if (flagJoinedWithScript.test(first)) return mistake('flagJoinedWithValue', first, ['sh:']);
  if (/\s/.test(first)) return mistake('shellLacksFlag', first, ['sh:', 'No such file']);
  if (flag < 0 || !first.startsWith('-')) return undefined;

  const scriptAt = args.findIndex((arg, i) => i > flag && !arg.startsWith('-'));
  const [written = '', ...ignored] = scriptAt < 0 ? [] : args.slice(scriptAt);
  const script = written.trim();
  if (quotedScript.test(script)) return mistake('scriptIsQuoted', script, [script.slice(1, -1)]);
  if (ignored.length === 0 || positionalParameter.test(script)) return undefined;
  return { type: 'scriptIsSplit', word: script, other: ignored.join(' '), quotes: [`${script}:`, ...ignored] };
}

/** For a command in a pod. `evidence`: the field that has `argv`. */
export function argvMistake(argv: readonly string[], evidence: Observation): Cause | undefined {
  const found = mistakeIn(argv);
  if (!found) return undefined;
  const details = { ...shownBy({ platform: 'kubernetes' }, evidence), word: found.word, other: found.other };
  // Whoever reports a mistake in a container's command, a probe or a hook names the same field.
  const field = evidence.type === 'field' ? evidence.path.replace(/ \+ args$|\.exec(?:\.command)?$/, '') : undefined;
  return argvCauses[found.type]({ ...details, field });
}

/** The command line that ran, or what the container's own settings show of it, and the place of a cause in it. */
export async function commandLineOf(view: ContainerView) {
  const { spec } = view;
  const inspected = await view.inspect();
  const argv = inspected ? printableArgv(spec, inspected.argv) : argvOf(spec);
  const evidence = inspected
    ? record(view.key, `Command line: ${JSON.stringify(argv)}`)
    : view.field(spec.command?.length ? 'command' : 'args');
  return { argv, inCommand: { ...shownBy(view, view.field('command')), evidence: [evidence] } };
}

const usageError = /^(?!TypeError).*(?:usage|argument|operand|option|\bflag\b)/i;
/** A shorter word may occur in a message by chance. */
const minWordLength = 2;

/** `dropsArguments`: the program gets fewer arguments than were meant, so its error cannot quote them. */
const suspect = (finding: Cause, quotes: readonly string[], dropsArguments: boolean): Suspect => ({
  finding,
  isInvolvedIn: (line) =>
    (dropsArguments && usageError.test(line)) ||
    quotes.some((word) => word.length >= minWordLength && line.includes(word)),
});

/** A mistake in the container's command line, which may come from its image. */
export async function commandMistake(view: ContainerView): Promise<Suspect | undefined> {
  const { spec } = view;
  const inspected = await view.inspect();
  const { argv, inCommand } = await commandLineOf(view);
  const hasCommand = Boolean(spec.command?.length);
  // The container's name stands in for the image's unknown entrypoint.
  const found = mistakeIn(inspected || hasCommand ? argv : [spec.name, ...argv]);
  if (!found) return undefined;

  const usesImage = inspected && !hasCommand;
  const entrypoint = (usesImage && inspected.entrypoint) || [];
  const [shell = '', flag, script = ''] = entrypoint;
  const ignored = argv.slice(entrypoint.length);
  if (entrypoint.length === 3 && isShell(shell) && flag === '-c' && ignored.length > 0) {
    const details = { shell, script, ignored: ignored.join(' ') };
    return suspect(processCauses.entrypointInShellForm({ ...inCommand, ...details }), ignored, true);
  }
  const { type, word, other, quotes } = found;
  const isFromImage = usesImage && (!spec.args?.length || deepEqual(mistakeIn(entrypoint), found));
  return suspect(argvCauses[type]({ ...inCommand, word, other, isFromImage }), quotes, type === 'scriptIsSplit');
}
