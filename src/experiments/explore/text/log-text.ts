// The words for a command's log.

import type { Failure, LogLine } from '../report.ts';
import { faultText } from './fault-text.ts';

/** `-o json` has more. */
const maxLines = 20;

const lineText = ({ time, replica, text, isNote }: LogLine) =>
  `${(time / 1000).toFixed(1).padStart(5)} s  ${isNote ? `(${replica} ${text})` : `${replica}: ${text}`}`;

/** The end of the log, with all the faults in their places. */
export function failureLog({ log = [], faults }: Failure): string[] {
  if (log.length === 0) return [];
  const notes = faults.map((fault) => ({ time: fault.time, replica: 'fault:', text: faultText(fault), isNote: true }));
  return [...log.slice(-maxLines), ...notes].toSorted((a, b) => a.time - b.time).map(lineText);
}

/** An error message, followed by what the command printed last. */
export function withLog(message: string, log: readonly LogLine[]): string {
  const output = log.filter(({ isNote }) => !isNote).slice(-maxLines);
  if (output.length === 0) return message;
  return [message, 'Its last output:', ...output.map(({ text }) => `  ${text}`)].join('\n');
}
