// A sequence diagram as plain text and as Mermaid source.

import { formatDuration } from '../explanation.ts';
import type { Participant } from './participants.ts';
import type { Message, Row } from './rows.ts';
import type { Sequence } from './sequence.ts';

const spacesAndControls = /[\s\p{Cc}]+/gu;
const unsafeCharacter = /[^\p{L}\p{N} ()[\],./=+…-]/gu;

/** "pending", "retry", "12 s later", "+4 similar". */
export function remarksOf({ pending, tag, delay, similar }: Row): string {
  const remarks: string[] = [];
  if (pending) remarks.push('pending');
  if (tag) remarks.push(tag);
  if (delay) remarks.push(`${formatDuration(delay)} later`);
  if (similar) remarks.push(`+${similar} similar`);
  return remarks.join(', ');
}

const withRemarks = (text: string, row: Row) => (remarksOf(row) ? `${text} [${remarksOf(row)}]` : text);
export const labelOf = ({ type, text }: Message): string => (type === 'watch' ? `watch ${text}` : text);

export function describeRow(row: Row): string {
  const parts = row.messages.map((message) => {
    const { type, from, to } = message;
    const route = type === 'note' ? from.id : `${from.id} to ${to.id}`;
    return `${route}: ${labelOf(message)}`;
  });
  return withRemarks(parts.join('; '), row);
}

/** Mermaid's entity codes keep unsafe characters from being read as syntax, a directive, HTML or a formula. */
const escapeMermaid = (text: string) =>
  text.replace(spacesAndControls, ' ').replace(unsafeCharacter, (char) => `#${char.codePointAt(0)};`);

const arrows = { request: '->>', response: '-->>', watch: '-)' };

export function toMermaid({ title, participants, rows }: Sequence): string {
  const alias = ({ id, role }: Participant) => `${role}${participants.findIndex((each) => each.id === id)}`;
  const lines = [`accTitle: ${escapeMermaid(title)}`];
  for (const each of participants) lines.push(`participant ${alias(each)} as ${escapeMermaid(each.id)}`);

  for (const row of rows) {
    const remarksAt = row.pending ? row.messages.length - 1 : 0;
    for (const [i, message] of row.messages.entries()) {
      const { type, from, to, failed } = message;
      const label = escapeMermaid(i === remarksAt ? withRemarks(labelOf(message), row) : labelOf(message));
      if (type === 'note') {
        lines.push(`Note over ${alias(from)}: ${label}`);
      } else {
        const arrow = failed ? '--x' : arrows[type];
        lines.push(`${alias(from)}${arrow}${alias(to)}: ${label}`);
      }
    }
  }

  const body = lines.map((line) => `    ${line}\n`).join('');
  return `sequenceDiagram\n${body}`;
}
