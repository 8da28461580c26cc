// Formats the tables that teachers open in a spreadsheet.

import { version } from '../../base/lib/version.ts';

export type Cell = string | number;

/** A cell with only a hyphen. As a string, it would get the apostrophe of a formula. */
export const hyphenCell = Symbol('-');

export type Rows = readonly (readonly (Cell | typeof hyphenCell)[])[];

export const versionHeader = 'Drydock version';

/** The start of a cell or a separator, before a character that begins a formula. */
const beforeFormula = /(^|[,;\t\r\n])(?=[\s\0"]*[=+\-@＝＋－＠])/g;

/** Whether `formatCsv` would add an apostrophe to the text. */
export const looksLikeFormula = (text: string): boolean => text.search(beforeFormula) >= 0;

/**
 * Puts an apostrophe wherever a formula could start. That includes the middle of a cell, because a spreadsheet that
 * splits at semicolons or tabs does not recognize the quotes after a comma.
 */
function formatCell(value: Cell | typeof hyphenCell): string {
  if (value === hyphenCell) return '-';
  const text = String(value).replace(beforeFormula, "$1'");
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Without the byte order mark, Excel assumes another encoding. */
export const formatCsv = (rows: Rows): string =>
  `\ufeff${rows.map((row) => `${row.map(formatCell).join(',')}\r\n`).join('')}`;

/** Appends a column with the release that wrote the table. The first row is the header. */
export const withVersion = (rows: Rows): Rows =>
  rows.map((row, index) => [...row, index === 0 ? versionHeader : version]);
