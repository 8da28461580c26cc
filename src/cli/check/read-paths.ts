// Guesses which of the terminal's files an action reads. Patterns, text and paths in containers are not among them.

import type { Action } from '../../lessons/format/actions.ts';

const wordOrOperator = /(?:'[^']*'|"[^"]*"|[^\s|&;()<>])+|\S/g;
const readsNoLocalFiles = /^([>)]|echo|printf|ssh|(docker|podman) (run|exec)|kubectl logs) /;
const fileFlagValue = /(?<=(^| )(-[fk]|--(filename|kustomize|patch-file|cert|key|values)|--from(-env)?-file)[ =])\S+/g;
const flagOrNumber = /^(-|\d+$)/;
/** Programs whose first operand is a pattern or a script. */
const textFilter = /^([ef]?grep|sed|awk|jq|yq)$/;
const looksLikePath = (word: string) => /[./]/.test(word);

/** Splits a line into the words of each command. `<`, `>` and `)` each start a command with that name. */
function simpleCommands(line: string): string[][] {
  const commands: string[][] = [[]];
  for (const token of line.match(wordOrOperator) ?? []) {
    if ('|&;()<>'.includes(token)) commands.push([]);
    if (!'|&;(!'.includes(token)) commands.at(-1)?.push(token.replace(/['"]/g, ''));
  }
  return commands;
}

function pathsOf([name = '', ...args]: string[]): string[] {
  if (name === '<') return args.slice(0, 1);
  if (readsNoLocalFiles.test(`${name} ${args[0]} `)) return [];
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;

  const flagValues: string[] = own.join(' ').match(fileFlagValue) ?? [];
  // --from-file also takes KEY=PATH.
  const flagPaths = flagValues.map((value) => value.replace(/.*=/, ''));

  const takesFileOperands = name !== 'kubectl' || args[0] === 'cp';
  const operands = takesFileOperands ? own.filter((arg) => !flagOrNumber.test(arg)) : [];
  const candidates = textFilter.test(name) ? operands.slice(1) : [name, ...operands];
  return [...flagPaths, ...candidates.filter(looksLikePath)];
}

export function pathsReadBy({ operation }: Action): string[] {
  const command = 'answer' in operation ? operation.from : operation;
  if ('run' in command) return pathsOf(['kubectl', ...command.run]);
  return 'shell' in command ? simpleCommands(command.shell).flatMap(pathsOf) : [];
}
