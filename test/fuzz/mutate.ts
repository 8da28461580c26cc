// Random edits that turn a valid input into a damaged or very large one.

import { pick, type Random, randomInt } from '../../src/base/env/random.ts';

const maxEdits = 4;
const maxSliceLength = 40;
const repeatCounts = [2, 3, 50, 2_000, 50_000];
const maxInsertedLength = 1_000_000;

const commonTokens = ['', '\n', '\r\n', '\0', ' ', '\t', '\u00a0', '\ufeff', '\ud800', '"', "'", '\\', '-1', '1e999'];
const objectKeys = ['__proto__', 'constructor', 'toString'];

/** `tokens` are the strings that have a meaning in the format, such as "${" or "<<: *a". */
export function mutateText(random: Random, text: string, tokens: readonly string[] = []): string {
  const dictionary = [...commonTokens, ...objectKeys, ...tokens];
  let mutated = text;
  for (let edits = 1 + randomInt(random, maxEdits); edits > 0; edits--) {
    const start = randomInt(random, mutated.length + 1);
    const end = random.next() < 0.5 ? start : start + randomInt(random, maxSliceLength);
    const piece = random.next() < 0.7 ? pick(random, dictionary) : mutated.slice(start, end);
    const count = random.next() < 0.7 ? 1 : pick(random, repeatCounts);
    const inserted = piece.repeat(count).slice(0, maxInsertedLength);
    mutated = mutated.slice(0, start) + inserted + mutated.slice(end);
  }
  return mutated;
}

/** Text tokens, such as "-1", reach the numeric fields of ar and tar headers. */
export function mutateBytes(random: Random, bytes: Uint8Array, tokens: readonly string[] = []): Uint8Array {
  const dictionary = ['\0', '\x7f', ' ', '-1', '-60', '0', '77777777777', '9999999999', ...tokens];
  const mutated = bytes.slice();
  for (let edits = 1 + randomInt(random, maxEdits); edits > 0; edits--) {
    const offset = randomInt(random, mutated.length);
    const randomByte = Uint8Array.of(randomInt(random, 256));
    const piece = random.next() < 0.5 ? randomByte : new TextEncoder().encode(pick(random, dictionary));
    mutated.set(piece.subarray(0, mutated.length - offset), offset);
  }
  const isTruncated = random.next() < 0.1;
  return isTruncated ? mutated.slice(0, randomInt(random, mutated.length)) : mutated;
}
