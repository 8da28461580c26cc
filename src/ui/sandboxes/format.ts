// Titles, file names, times and errors as the sandbox dialogs show them.

import { messageOf } from '../../base/lib/errors.ts';

export const maxTitleLength = 60;

/** The first line of `text`, shortened to fit a title. */
export function titleFrom(text: string): string {
  const [firstLine = ''] = text.trim().split('\n', 1);
  const characters = [...firstLine.replace(/\s+/g, ' ').trim()];
  return characters.length > maxTitleLength
    ? `${characters.slice(0, maxTitleLength - 1).join('')}…`
    : characters.join('');
}

export function fileNameOf(title: string, now: number): string {
  const words = title.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? ['drydock'];
  return `${words.join('-')}-${new Date(now).toISOString().slice(0, 10)}.sandbox`;
}

const units = [
  { name: 'day', ms: 86_400_000 },
  { name: 'hour', ms: 3_600_000 },
  { name: 'minute', ms: 60_000 },
] as const;

export function formatAgo(milliseconds: number): string {
  const unit = units.find(({ ms }) => milliseconds >= ms);
  if (!unit) return 'just now';
  return new Intl.RelativeTimeFormat('en').format(-Math.floor(milliseconds / unit.ms), unit.name);
}

/** An error's message as a sentence. A leading "etcd" or URL is not capitalized. */
export const sentenceOf = (error: unknown): string =>
  messageOf(error)
    .replace(/^(?!etcd|https?:)./, (first) => first.toUpperCase())
    .replace(/(?<![.?])$/, '.');

export const countSandboxes = (count: number): string => `${count} ${count === 1 ? 'sandbox' : 'sandboxes'}`;

/** Transfers count uncompressed bytes, which would be mistaken for the size of the file. */
export const percentOf = (done: number, total: number): string =>
  `${Math.min(100, Math.floor((100 * done) / total) || 0)}%`;
