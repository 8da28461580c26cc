// Guesses which of the terminal's files an action reads. Patterns, text and paths in containers are not among them.

import { commandsOf, redirectsOf, wordsOf } from '../../base/lib/shell-commands.ts';
import type { Action } from './actions.ts';

const readsNoLocalFiles = /^(echo|printf|ssh|(docker|podman) (run|exec)|kubectl logs) /;
const fileFlagValue = /(?<=(^| )(-[fk]|--(filename|kustomize|patch-file|cert|key|values)|--from(-env)?-file)[ =])\S+/g;
const substitution = /[$<>]\(|`/;
const flagOrNumber = /^(-|\d+$)/;
/** Programs whose first operand is a pattern or a script. */
const textFilter = /^([ef]?grep|sed|awk|jq|yq)$/;
const looksLikePath = (word: string) => /[./]/.test(word);

function pathsOf([name = '', ...args]: string[]): string[] {
  if (readsNoLocalFiles.test(`${name} ${args[0]} `)) return [];
  const beforeDashes = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  const own = beforeDashes.filter((arg) => !substitution.test(arg));

  const flagValues: string[] = own.join(' ').match(fileFlagValue) ?? [];
  // --from-file also takes KEY=PATH.
  const flagPaths = flagValues.map((value) => value.replace(/.*=/, ''));

  const takesFileOperands = name !== 'kubectl' || args[0] === 'cp';
  const operands = takesFileOperands ? own.filter((arg) => !flagOrNumber.test(arg)) : [];
  const candidates = textFilter.test(name) ? operands.slice(1) : [name, ...operands];
  const buildContext = /^(docker|podman)$/.test(name) && args[0] === 'build' ? operands.slice(-1) : [];
  return [...new Set([...flagPaths, ...candidates.filter(looksLikePath), ...buildContext])];
}

export function pathsReadBy({ operation }: Action): string[] {
  const command = 'answer' in operation ? operation.from : operation;
  if ('run' in command) return pathsOf(['kubectl', ...command.run]);
  if (!('shell' in command)) return [];
  return commandsOf(command.shell).flatMap((each) => {
    const inputs = redirectsOf(each).flatMap(({ operator, target }) =>
      operator === '<' && target ? target.value : [],
    );
    return [...pathsOf(wordsOf(each)), ...inputs];
  });
}
