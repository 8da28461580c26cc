// A task's solution as the candidate reads it afterwards.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { type Action, parseActions } from '../format/actions.ts';
import type { ExamTask } from './task.ts';

const codeBlock = (text: string, language = 'text') => `~~~~~~${language}\n${text.trimEnd()}\n~~~~~~`;

function linesOf({ operation, why, edits, text }: Action): string[] {
  const copies = Object.entries(edits).map(([file, version]) => `cp ${version} ${file}`);
  const before = [...(why ? [`# ${why}`] : []), ...copies];
  if ('run' in operation) return [...before, `kubectl ${operation.run.map((word) => shellQuote(word)).join(' ')}`];
  if ('shell' in operation) return [...before, operation.shell];
  return 'wait' in operation || 'pass' in operation ? before : [...before, `# In the cluster view: ${text}`];
}

/** The explanation, the solution's files and its commands, in Markdown. */
export function solutionOf({ explanation, lesson }: ExamTask): string {
  const files = lesson.solution.filter(({ name }) => name !== 'steps.txt');
  const script = lesson.solution.find(({ name }) => name === 'steps.txt');
  const commands = script ? parseActions(script).flatMap(linesOf) : [];
  return [
    explanation,
    ...files.map(({ name, text }) => `\`${name}\`:\n\n${codeBlock(text)}`),
    commands.length > 0 ? codeBlock(commands.join('\n'), 'sh') : '',
  ].join('\n\n');
}
