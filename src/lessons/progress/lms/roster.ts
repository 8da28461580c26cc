// Reads a list of students: a roster or gradebook that an LMS exported, or cells pasted from a spreadsheet.

import Papa from 'papaparse';
import { decodeDocument } from '../../../base/lib/encoding/document.ts';
import { columnNamed, isFromCanvas } from './target.ts';

export interface Roster {
  /** A label for each column. */
  headers: string[];
  rows: string[][];
  /** What the headers suggest. The teacher can change it. */
  suggested: Partial<RosterColumns>;
  /** Something that the teacher should check, or ''. */
  warning: string;
}

/** Column indexes. */
export interface RosterColumns {
  id: number;
  name: number;
  /** For a name that is split over two columns. */
  lastName?: number | undefined;
}

export interface RosterEntry {
  name: string;
  /** '' if the cell is empty. */
  id: string;
  /** Canvas's own ID, if the roster is from Canvas. */
  canvasId?: string;
}

const maxBytes = 10_000_000;
/** In a tie the first wins, because names such as "Lovelace, Ada" contain commas. */
const delimiters = ['\t', ';', ',', '|'];
/** How far down the header may be, below a title. */
const maxTitleRows = 20;

// These match headers in lower case, without spaces or punctuation.
const fullNameHeader = /^(student|(student|full|sortable|display)?name)$/;
const firstNameHeader = /^(first|given|fore)names?$/;
const lastNameHeader = /^(last|family|sur)name$/;
const idHeader = /^((sis)?(student|user|login)?id(number)?|studentnumber|username|email(address)?)$/;

// These match the cells of a summary below the students, such as "Total", "25 students" and "71.5%".
const summaryLabel =
  /^((grand|sub|overall|class) ?)?(totals?|sum|average|mean|count)( students)?[\s\d:()]*(students\)?)?$/i;
const summaryValue = /^[\d.,%\s-]*(students)?$/i;

/** Spreadsheet exports keep the zeros of 00123 by writing ="00123". */
const textFormula = /^="(.*)"$/;
const invisibleCharacter = /[\u200b\u2060\ufeff]/g;

function cleanCell(cell: string): string {
  const visible = cell.replace(invisibleCharacter, '').replaceAll('\u00a0', ' ');
  return visible.trim().replace(textFormula, '$1');
}

const filledCells = (row: readonly string[]) => row.filter(Boolean).length;

/** A student whose first or last name is such a label has more text in the row. */
function isSummary(row: readonly string[]): boolean {
  const [label = '', ...values] = row.filter(Boolean);
  return summaryLabel.test(label) && values.every((value) => summaryValue.test(value));
}

function parse(text: string, delimiter: string) {
  const { data, errors } = Papa.parse<string[]>(text, { delimiter, newline: '\n' });
  const rows = data.map((row) => row.map(cleanCell));
  const rowsByWidth = new Map<number, number>();
  for (const row of rows) if (filledCells(row) > 1) rowsByWidth.set(row.length, (rowsByWidth.get(row.length) ?? 0) + 1);
  const [width = 0, count = 0] = [...rowsByWidth].sort((a, b) => b[1] - a[1])[0] ?? [];
  return { rows, errors, width, count };
}

function suggestColumns(headers: readonly string[]): Partial<RosterColumns> {
  const words = headers.map((header) => header.toLowerCase().replace(/[^\p{L}\p{N}]/gu, ''));
  const columnsLike = (pattern: RegExp) => words.flatMap((word, index) => (pattern.test(word) ? [index] : []));
  const [firstName] = columnsLike(firstNameHeader);
  const [lastName] = columnsLike(lastNameHeader);
  const [fullName] = columnsLike(fullNameHeader);
  const [id, ...otherIds] = columnsLike(idHeader);
  // Among several kinds of ID, the choice is the teacher's.
  const onlyId = id !== undefined && otherIds.length === 0 ? { id } : {};
  if (firstName !== undefined && lastName !== undefined) return { ...onlyId, name: firstName, lastName };
  // "Name" is the last name in a German export, beside "Vorname". The teacher sees the choice and can add the rest.
  return fullName === undefined ? onlyId : { ...onlyId, name: fullName };
}

/** Throws, with the reason, if the text is not a table. */
export function parseRoster(text: string): Roster {
  const tables = delimiters.map((delimiter) => parse(text, delimiter));
  const { rows, errors, width, count } = tables.reduce((best, table) => (table.count > best.count ? table : best));
  if (count === 0) throw new Error('It needs a column of names and a column of IDs.');
  if (errors[0]) throw new Error(`Row ${(errors[0].row ?? 0) + 1} has a misplaced or unclosed quotation mark.`);

  const isKnownHeader = (row: string[]) => filledCells(row) > 1 && suggestColumns(row).name !== undefined;
  const known = rows.slice(0, maxTitleRows).findIndex(isKnownHeader);
  const start = known >= 0 ? known : rows.findIndex((row) => row.length === width && filledCells(row) > 1);
  const header = rows[start] ?? [];
  // An unquoted delimiter in a name would move another value into the column of IDs.
  const tooLong = rows.findIndex((row, index) => index > start && filledCells(row.slice(header.length)) > 0);
  if (tooLong >= 0) throw new Error(`Row ${tooLong + 1} has more cells than row ${start + 1}. Check its separators.`);

  // An unknown first row may be a header in another language, or a student.
  const body = rows.slice(known >= 0 ? start + 1 : start).filter((row) => filledCells(row) > 0);
  const summaries = body.splice(body.findLastIndex((row) => !isSummary(row)) + 1);
  const labels = summaries.map((row) => `“${row.find(Boolean)}”`);
  const warning = labels.length > 0 ? `Read as a summary, and not as a student: ${labels.join(', ')}.` : '';
  if (body.length === 0) throw new Error('It has a header, but no students.');
  const headers = header.map((label, index) => label || `Column ${index + 1}`);
  return { headers, rows: body, suggested: suggestColumns(header), warning };
}

export async function readRoster(file: Blob): Promise<Roster> {
  if (file.size > maxBytes) throw new Error(`It is larger than ${maxBytes / 1_000_000} MB.`);
  const decoded = await decodeDocument(new Uint8Array(await file.arrayBuffer()));
  if (!decoded) throw new Error('It is not a text file. Export or save it as CSV.');
  const { text, codePage } = decoded;
  const roster = parseRoster(text);
  const warning = codePage
    ? `The file is not UTF-8, and was read as ${codePage}. If names look wrong, save it as CSV UTF-8.`
    : '';
  return { ...roster, warning: `${warning} ${roster.warning}`.trim() };
}

export function rosterEntries({ headers, rows }: Roster, columns: RosterColumns): RosterEntry[] {
  const canvasColumn = isFromCanvas(headers) ? columnNamed(headers, 'ID') : -1;
  const entries = rows.map((row) => {
    const lastName = columns.lastName === undefined ? '' : (row[columns.lastName] ?? '');
    const name = `${row[columns.name] ?? ''} ${lastName}`.trim();
    const canvasId = row[canvasColumn];
    return { name, id: row[columns.id] ?? '', ...(canvasId && { canvasId }) };
  });
  const isCanvasPointsRow = ({ name, id }: RosterEntry) => name === 'Points Possible' && id === '';
  const students = entries.filter((entry) => entry.name !== '' && !isCanvasPointsRow(entry));
  // A student who is in two groups may be listed twice.
  return [...new Map(students.map((entry) => [JSON.stringify(entry), entry])).values()];
}
