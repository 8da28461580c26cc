// Rewrites a script so that it logs the exit code of every command that fails, also in conditions and pipelines.

import { parse, type SyntaxNode } from 'unbash';

export const exitLogPath = '/opt/exit-codes';

/** Whether a writer gets SIGPIPE (141) depends on timing. */
const logger = `__log() { case $1 in 0 | 141) ;; *) builtin echo "$2 $1" >> ${exitLogPath} ;; esac; return $1; }; `;

/** Skips substitutions, and background jobs, whose `$!` would change. */
function commandsIn(value: unknown): SyntaxNode[] {
  if (typeof value !== 'object' || value === null) return [];
  const node = value as SyntaxNode;
  if (/^(Test|Arithmetic)?Command$/.test(node.type)) return [node];
  if (/^(Word|Coproc|HereDoc|Arithmetic(?!For))/.test(node.type) || ('background' in node && node.background))
    return [];
  return Object.values(node).flatMap(commandsIn);
}

function commandsOf(script: string): SyntaxNode[] {
  const { commands, errors } = parse(script);
  return errors?.length ? [] : commandsIn(commands).sort((a, b) => a.pos - b.pos);
}

/** Keeps `$?`, `$_` and line numbers. `&&` hides the logger from `set -e` and the ERR trap, and `2>` from `set -x`. */
export const withExitLog = (script: string): string =>
  logger +
  commandsOf(script).reduceRight(
    (text, { pos, end }, index) =>
      `${text.slice(0, pos)}{ ${text.slice(pos, end)}; { __log $? ${index} "$_" && : "$_"; } 2> /dev/null; } ${text.slice(end)}`,
    script,
  );

/** One line for each command that failed, in source order. Repeated codes count once, because loops may poll. */
export function describeExitLog(script: string, log: string): string {
  const entries = log.split('\n').map((line) => line.split(' '));
  const lines = commandsOf(script).map(({ pos, end }, index) => {
    const codes = new Set(entries.filter(([id]) => id === String(index)).map(([, code]) => code));
    const line = script.slice(0, pos).split('\n').length;
    return codes.size > 0 ? `${[...codes].sort()} in line ${line}: ${script.slice(pos, end).split('\n', 1)}\n` : '';
  });
  return lines.join('');
}
