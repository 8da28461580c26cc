// Guesses which of the terminal's files an action reads. Patterns, text and paths in containers are not among them.

import type { Action } from '../../lessons/format/actions.ts';

function simpleCommands(line: string): string[][] {
  const commands: string[][] = [[]];
  for (const token of line.match(/(?:'[^']*'|"[^"]*"|[^\s|&;()<>])+|\S/g) ?? []) {
    if ('|&;()<>'.includes(token)) commands.push([]);
    if (!'|&;(!'.includes(token)) commands.at(-1)?.push(token.replace(/['"]/g, ''));
  }
  return commands;
}

function pathsOf([name = '', ...args]: string[]): string[] {
  if (name === '<') return args.slice(0, 1);
  if (/^([>)]|echo|printf|ssh|(docker|podman) (run|exec)|kubectl logs) /.test(`${name} ${args[0]} `)) return [];
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  const flagged: string[] =
    own
      .join(' ')
      .match(/(?<=(^| )(-[fk]|--(filename|kustomize|patch-file|cert|key|values)|--from(-env)?-file)[ =])\S+/g) ?? [];
  const operands = name === 'kubectl' && args[0] !== 'cp' ? [] : own.filter((arg) => !/^(-|\d+$)/.test(arg));
  const files = /^([ef]?grep|sed|awk|jq|yq)$/.test(name) ? operands.slice(1) : [name, ...operands];
  return [...flagged.map((value) => value.replace(/.*=/, '')), ...files.filter((word) => /[./]/.test(word))];
}

export function pathsReadBy({ operation }: Action): string[] {
  const command = 'answer' in operation ? operation.from : operation;
  if ('run' in command) return pathsOf(['kubectl', ...command.run]);
  return 'shell' in command ? simpleCommands(command.shell).flatMap(pathsOf) : [];
}
