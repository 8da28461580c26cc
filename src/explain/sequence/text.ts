// A sequence diagram as plain text and as Mermaid source.

import { formatDuration } from '../explanation.ts';
import type { Participant } from './participants.ts';
import type { Message, Row } from './rows.ts';
import type { Sequence } from './sequence.ts';

/** "pending", "retry", "12 s later", "+4 similar". */
export const remarksOf = ({ pending, tag, delay, similar }: Row): string =>
  [pending && 'pending', tag, delay && `${formatDuration(delay)} later`, similar && `+${similar} similar`]
    .filter(Boolean)
    .join(', ');

const withNotes = (text: string, row: Row) => (remarksOf(row) ? `${text} [${remarksOf(row)}]` : text);
export const labelOf = ({ type, text }: Message): string => (type === 'watch' ? `watch ${text}` : text);

export function describeRow(row: Row): string {
  const parts = row.messages.map(
    (message) => `${message.from.id}${message.type === 'note' ? '' : ` to ${message.to.id}`}: ${labelOf(message)}`,
  );
  return withNotes(parts.join('; '), row);
}

/** Mermaid's entity codes keep everything else from being read as syntax, a directive, HTML or a formula. */
const escapeMermaid = (text: string) =>
  text.replace(/[\s\p{Cc}]+/gu, ' ').replace(/[^\p{L}\p{N} ()[\],./=+…-]/gu, (char) => `#${char.codePointAt(0)};`);

const arrows = { request: '->>', response: '-->>', watch: '-)' };

export function toMermaid({ title, participants, rows }: Sequence): string {
  const alias = ({ id, role }: Participant) => `${role}${participants.findIndex((each) => each.id === id)}`;
  const lines = [
    `accTitle: ${escapeMermaid(title)}`,
    ...participants.map((each) => `participant ${alias(each)} as ${escapeMermaid(each.id)}`),
    ...rows.flatMap((row) =>
      row.messages.map((message, i) => {
        const { type, from, to, failed } = message;
        const hasNotes = i === (row.pending ? row.messages.length - 1 : 0);
        const label = escapeMermaid(hasNotes ? withNotes(labelOf(message), row) : labelOf(message));
        if (type === 'note') return `Note over ${alias(from)}: ${label}`;
        return `${alias(from)}${failed ? '--x' : arrows[type]}${alias(to)}: ${label}`;
      }),
    ),
  ];
  return `sequenceDiagram\n${lines.map((line) => `    ${line}\n`).join('')}`;
}
