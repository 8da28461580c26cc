// Mistakes in how a command is split into arguments. They apply to every argv in a pod: command and args, exec probes
// and lifecycle hooks.

import type { Container } from '../../../api/generated/types.ts';
import type { ContainerInspection } from '../../../cri/inspection.ts';
import { code, type Finding, finding } from '../../explanation.ts';

const useShell = 'Run it in a shell: ["sh", "-c", "the whole line"].';
const splitWords = 'Make each word a separate list item, or run the line in a shell: ["sh", "-c", "the whole line"].';

const shellOperator = /^(?:&&?|\|\|?|2?>>?|<|2>&1)$/;
const flagWithSpace = /^--?[a-z][\w.-]* +\S/i;
const quotedArgument = /^(?:--?[\w.-]+=)?(["']).*\1$/;
const shellVariable = /\$\{?(?<name>[A-Z][A-Z\d_]+)\}?/;
const fileUtility = /(?:^|\/)(?:cp|mv|rm|ls|cat|chmod|chown|tail)$/;
const plainWords = /^[\w\s@%+:,./=-]+$/;
const leadingAssignmentOrExec = /^\s*(?:\w+=|exec\s)/;
/** `-c`, alone or combined as in `-ec`. */
const commandFlag = /^-[a-z]*c[a-z]*$/;
const flagJoinedWithScript = /^-\w+\s/;
const shellName = /(?:^|\/)(?:a|ba|da|z)?sh$/;
const quotedScript = /^(["'])[^"']*\s[^"']*\1$/;
const positionalParameter = /\$\{?[\d@*]/;

export const isShell = (word: string) => shellName.test(word);

export const argvOf = ({ command = [], args = [] }: Container): string[] => [...command, ...args];

export const usesSecrets = ({ env = [], envFrom = [] }: Container): boolean =>
  env.some(({ valueFrom }) => valueFrom?.secretKeyRef) || envFrom.some(({ secretRef }) => secretRef);

/** A container's expanded command line, with its own words as written if a $(VARIABLE) may come from a Secret. */
export function printableArgv(spec: Container, argv: string[]): string[] {
  const own = argvOf(spec);
  return usesSecrets(spec) ? [...argv.slice(0, argv.length - own.length), ...own] : argv;
}

export function argvMistake(argv: readonly string[]): Finding | undefined {
  // The entrypoint script of an official image executes its arguments, unless they are options.
  if (argv[0] === 'docker-entrypoint.sh' && /^[^-]/.test(argv[1] ?? '')) return argvMistake(argv.slice(1));
  const [executableName = '', ...args] = argv;
  if (/\s/.test(executableName)) {
    return finding(
      `${code(executableName.trim())} is treated as the name of one program, including its spaces.`,
      splitWords,
    );
  }

  const shell = argv.findIndex(isShell);
  if (shell >= 0) return shellMistake(argv.slice(shell + 1));
  const operator = args.find((arg) => shellOperator.test(arg) || (arg === ';' && !args.includes('-exec')));
  if (operator) {
    return finding(
      `${code(operator)} is passed to ${code(executableName)} as a plain argument, because no shell interprets the command.`,
      useShell,
    );
  }

  const joined = args.find((arg) => flagWithSpace.test(arg));
  if (joined) {
    return finding(
      `${code(joined)} is passed as one argument, including the space.`,
      'Make the flag and its value separate list items.',
    );
  }

  const quoted = args.find((arg) => quotedArgument.test(arg));
  if (quoted) {
    return finding(
      `The quotes in ${code(quoted)} reach the program, because no shell removes them.`,
      'Remove the inner quotes.',
    );
  }

  const variable = shellVariable.exec(args.join(' '));
  if (variable) {
    return finding(
      `${code(variable[0])} is passed literally, because no shell expands it.`,
      `In command and args, write $(${variable.groups?.name}). Otherwise: ${useShell}`,
    );
  }

  const glob = args.find((arg) => arg.includes('*'));
  if (!glob || !fileUtility.test(executableName)) return undefined;
  return finding(`${code(glob)} is passed literally, because no shell expands the wildcard.`, useShell);
}

/** A mistake in the part of the command line that comes from the image, which only its Dockerfile can correct. */
export function imageMistake(
  spec: Container,
  { argv, entrypoint = [] }: Pick<ContainerInspection, 'argv' | 'entrypoint'>,
): Finding | undefined {
  const mistake = spec.command?.length ? undefined : argvMistake(argv);
  if (!mistake) return undefined;
  const inDockerfile = (text: string, advice: string) => ({
    text,
    fix: { text: `${advice} Then build the image with a new tag, and use that tag.`, outsidePod: true },
  });
  const [shell = '', flag, script = ''] = entrypoint;
  const isShellForm = entrypoint.length === 3 && isShell(shell) && flag === '-c';
  if (isShellForm && argv.length > entrypoint.length) {
    const needsShell = !plainWords.test(script) || leadingAssignmentOrExec.test(script);
    const words = needsShell ? [shell, flag, `${script} "$@"`, '--'] : script.trim().split(/\s+/);
    const items = words.map((word) => JSON.stringify(word)).join(', ');
    const ignored = argv.slice(entrypoint.length).join(' ');
    return inDockerfile(
      `The image's ENTRYPOINT is in shell form, so it runs as \`${shell} -c\` with ${code(script)} and ignores ${code(ignored)}.`,
      `In the Dockerfile, use the exec form: \`ENTRYPOINT [${items}]\`.`,
    );
  }
  if (spec.args?.length && argvMistake(entrypoint)?.text !== mistake.text) return undefined;
  return inDockerfile(mistake.text, `Correct ENTRYPOINT or CMD in the image's Dockerfile. ${mistake.fix.text}`);
}

function shellMistake(args: readonly string[]): Finding | undefined {
  const flag = args.findIndex((arg) => commandFlag.test(arg));
  const [first = ''] = args;
  if (flagJoinedWithScript.test(first)) {
    return finding(`${code(first)} is passed to the shell as one argument.`, useShell);
  }
  if (/\s/.test(first)) {
    return finding(
      'Without `-c`, the shell treats the command line as the name of a script file.',
      'Put "-c" before it.',
    );
  }
  if (flag < 0 || !first.startsWith('-')) return undefined;

  const scriptAt = args.findIndex((arg, i) => i > flag && !arg.startsWith('-'));
  const [script = '', ...ignored] = scriptAt < 0 ? [] : args.slice(scriptAt);
  if (quotedScript.test(script.trim())) {
    return finding(
      `The inner quotes make the shell treat ${code(script.trim())} as the name of one program.`,
      'Remove the inner quotes.',
    );
  }
  if (ignored.length === 0 || positionalParameter.test(script)) return undefined;
  return finding(
    `The shell runs only the first argument after \`-c\`, ${code(script.trim())}, and ignores ${code(ignored.join(' '))}.`,
    'Put the whole command line in one list item.',
  );
}
