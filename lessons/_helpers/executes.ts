// Decides whether a container's command line runs a given command.

import type { Statement } from 'unbash';
import { redirectsOf, wordsOf } from '../../src/base/lib/shell-commands.ts';
import { parseScript } from '../../src/base/lib/shell-parser.ts';

/** `-c`, alone or combined as in `-ec`. */
const scriptFlag = /^-[a-z]*c[a-z]*$/;
const shellProgram = /^(\S*\/)?(sh|ash|bash)$/;
const wrapper = /^(exec|(\/bin\/)?busybox)$/;
const programDirectory = /^(\/usr)?\/bin\//;
const option = /^[-+]/;
const stderr = 2;

interface Call {
  words: string[];
  /** All but those of stderr. */
  redirections: string;
}

function callOf(given: string[], redirections = ''): Call {
  const [program = '', ...args] = given.slice(given.findIndex((word) => !wrapper.test(word)));
  const name = program.replace(programDirectory, '');
  return { words: name === 'echo' ? [name, args.join(' ')] : [name, ...args], redirections };
}

/** Leaves out pipelines, substitutions and both sides of `||`, where the command may not have its effect. */
function callsIn(node: Statement['command']): Call[] {
  switch (node.type) {
    case 'Command': {
      const redirections = redirectsOf(node)
        .filter(({ descriptor }) => descriptor?.type !== 'FileDescriptor' || descriptor.value !== stderr)
        .map(({ operator, target }) => operator + target?.value);
      return [callOf(wordsOf(node), redirections.join(' '))];
    }
    case 'AndOr':
      return node.commands
        .filter((_, i) => ![node.operators[i - 1], node.operators[i]].includes('||'))
        .flatMap(callsIn);
    case 'If':
      return callsInList(node.then.commands);
    case 'For':
    case 'While':
    case 'Subshell':
    case 'BraceGroup':
      return callsInList(node.body.commands);
    default:
      return [];
  }
}

const callsInList = (statements: readonly Statement[]) => statements.flatMap(({ command }) => callsIn(command));
const callsInScript = (script: string) => callsInList(parseScript(script).commands);

/** The calls in the script that a command line passes to a shell, or else the line itself. */
function callsOfLine(words: string[]): Call[] {
  const flagIndex = words.findIndex((word) => scriptFlag.test(word));
  const isScript = flagIndex > 0 && words.slice(0, flagIndex).some((word) => shellProgram.test(word));
  if (!isScript) return [callOf(words)];
  return callsInScript(words.slice(flagIndex).find((word) => !word.startsWith('-')) ?? '');
}

const satisfies = (call: Call, required: Call): boolean =>
  call.redirections === required.redirections &&
  required.words.every((word, i) => word === call.words[i]) &&
  call.words.slice(required.words.length).every((word) => option.test(word));

/** Options and a redirection of stderr may follow each command of `wanted`. */
export function executes(words: string[], wanted: string): boolean {
  const calls = callsOfLine(words);
  return callsInScript(wanted).every((required) => calls.some((call) => satisfies(call, required)));
}
