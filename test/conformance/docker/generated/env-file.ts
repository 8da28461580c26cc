// Generates files for `docker run --env-file`, with the habits of shell scripts, Compose and pasted text.

import type { Random } from '../../../../src/base/env/random.ts';
import { Choices } from './choices.ts';

/** The variables of the terminal in which docker runs. */
export const exported = { FROM_SHELL: 'a b', EMPTY: '' };

const names = ['A', 'B', 'db_host', 'app.name', 'a-b', '1', 'FROM_SHELL', 'é', '__proto__'];
const oddNames = ['export A', 'A ', 'A\t', '', '"A"', 'A\u00a0', '\ufeffA', '\u200bA', '\u0085A', '- A', 'A:'];
const values = [
  '1',
  '',
  'a b',
  '"quoted"',
  "'single'",
  'x=y=z',
  '$B',
  'a # b',
  ' both ',
  'a\\nb',
  '日本',
  '“a”',
  'a\\',
];
const oddValues = ['a\rb', '"one\ntwo words"', 'x'.repeat(65_530), 'x'.repeat(70_000), 'é'.repeat(40_000)];
const otherLines = ['', '  ', '# comment', '  # A=1', '#', 'FROM_SHELL', 'EMPTY', 'UNSET', 'toString'];
const oddLines = ['```', '```env', 'FROM_SHELL ', 'A: 1', '[section]', '; comment', '// comment'];

function line(choose: Choices): string {
  if (choose.chance(0.3)) return choose.mostly(otherLines, oddLines, 0.1);
  const indentation = choose.mostly([''], [' ', '\t', '\u00a0'], 0.1);
  return `${indentation}${choose.mostly(names, oddNames, 0.06)}=${choose.mostly(values, oddValues)}`;
}

function file(choose: Choices): Uint8Array {
  const newline = choose.mostly(['\n', '\n', '\r\n'], ['\r']);
  const text = choose.some(6, () => line(choose)).join(newline) + choose.oneOf('', newline);
  const usual = [Buffer.from(text), Buffer.from(text), Buffer.from(`\ufeff${text}`)];
  const latin1 = Buffer.from(text.replace(/[\u0100-\uffff]/g, '?'), 'latin1');
  return choose.mostly(usual, [Buffer.from(`\ufeff${text}`, 'utf16le'), latin1]);
}

/** The files by name, in the order of their flags. */
export function generateEnvFiles(random: Random): Record<string, Uint8Array> {
  const choose = new Choices(random);
  return Object.fromEntries(choose.some(2, (index) => [`${index}.env`, file(choose)]));
}
