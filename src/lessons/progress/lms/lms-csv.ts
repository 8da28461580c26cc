// Writes a grade sheet for Moodle's CSV grade import or for Canvas's gradebook import.

import { printable } from '../../assignment-grading/outcome.ts';
import { formatCsv, hyphenCell, looksLikeFormula, type Rows } from '../csv.ts';
import { type GradeColumn, type GradeRow, keepBest, maxGrade } from './grade-sheet.ts';
import { canvasFields, type Target } from './target.ts';

/** The rows that have the same ID. They become one row of the file. */
export interface Recipient {
  id: string;
  rows: [GradeRow, ...GradeRow[]];
}

const scientificNotation = /^\d[.,]\d+E\+\d+$/i;
const addedDecimals = /^\d+[.,]0+$/;
/** Canvas rewrites a cell of digits and separators as a decimal number, with at most one point and none at the end. */
const changedByCanvas = /^(?=[\d.,]+$)(.*,|.*\..*\.|.*\.$)/;

/** Why the ID cannot be exported exactly as it is, or ''. */
export function idProblem(id: string, { lms, canvasField }: Target): string {
  if (id === '') return 'No ID.';
  if (looksLikeFormula(id)) return 'A spreadsheet would read this ID as a formula.';
  if (printable(id) !== id) return 'This ID contains a control character.';
  if (scientificNotation.test(id)) return 'A spreadsheet has rounded this ID. Use the file as it was exported.';
  if (addedDecimals.test(id)) return 'A spreadsheet has added decimals to this ID. Use the file as it was exported.';
  // Moodle treats it as empty, and gives the row's grades to the student of the row before.
  if (lms === 'moodle') return id === '0' ? 'Moodle does not accept 0 as an ID.' : '';
  // Canvas would read "12ab" as user 12.
  if (canvasField === 'ID' && !/^\d+$/.test(id)) return 'Canvas’s own IDs consist of digits.';
  return changedByCanvas.test(id) ? 'Canvas would read this ID as a decimal number.' : '';
}

/** IDs that differ only in case, as two spellings of an email address do, belong to one student. */
export const comparableId = (id: string): string => id.toLowerCase();

/** Every row ends up either with a recipient or in `unidentified`. */
export function groupById(rows: readonly GradeRow[], ids: ReadonlyMap<string, string>, target: Target) {
  const byId = new Map<string, Recipient>();
  const unidentified: GradeRow[] = [];
  for (const row of rows) {
    const id = ids.get(row.key) ?? '';
    const known = byId.get(comparableId(id));
    if (idProblem(id, target)) unidentified.push(row);
    else if (known) known.rows.push(row);
    else byId.set(comparableId(id), { id, rows: [row] });
  }
  return { recipients: [...byId.values()], unidentified };
}

function bestGrades({ rows }: Recipient): Map<string, number> {
  const best = new Map<string, number>();
  for (const { grades } of rows) for (const [column, grade] of grades) keepBest(best, column, grade);
  return best;
}

/** The prefix keeps a column from replacing one of the teacher's own, or from having a reserved name. */
function headersOf(columns: readonly GradeColumn[]): string[] {
  return columns.map(({ id, title }) => {
    const isShared = columns.some((other) => other.id !== id && other.title === title);
    return printable(isShared ? `Drydock: ${title} [${id}]` : `Drydock: ${title}`);
  });
}

/** A hyphen means "no grade", both for a new grade item and for an existing one. */
function moodleRows(recipients: readonly Recipient[], columns: readonly GradeColumn[]): Rows {
  const body = recipients.map((recipient) => {
    const grades = bestGrades(recipient);
    const cells = columns.map(({ id }) => grades.get(id) ?? hyphenCell);
    return [recipient.id, printable(recipient.rows[0].name), ...cells] as const;
  });
  return [['ID', 'Name', ...headersOf(columns)], ...body];
}

/** Canvas ignores a column whose header contains one of these, in this capitalization. */
const canvasTotal = /(Current|Final|Override) (Score|Points|Grade|Status)/g;
/** Canvas reads this as the ID of the assignment to overwrite. */
const canvasAssignmentId = /\s\((\d+)\)$/;
/** Canvas takes any row whose first cell contains this for the maximum grades. */
const pointsPossible = 'Points Possible';

const canvasHeader = (header: string) =>
  header.replace(canvasTotal, (words) => words.toLowerCase()).replace(canvasAssignmentId, ' [$1]');

/** If Canvas does not know an ID, it goes by the name, which the student typed. With the ID appended, it asks instead. */
const canvasName = ({ id, rows }: Recipient) =>
  printable(`${rows[0].name} [${id}]`).replaceAll(pointsPossible, pointsPossible.toLowerCase());

function canvasRows(recipients: readonly Recipient[], columns: readonly GradeColumn[], target: Target): Rows {
  const body = recipients.map((recipient) => {
    const grades = bestGrades(recipient);
    const ids = canvasFields.map((field) => (field === target.canvasField ? recipient.id : ''));
    return [canvasName(recipient), ...ids, '', ...columns.map(({ id }) => grades.get(id) ?? '')];
  });
  return [
    ['Student', ...canvasFields, 'Section', ...headersOf(columns).map(canvasHeader)],
    [pointsPossible, ...canvasFields.map(() => ''), '', ...columns.map(() => maxGrade)],
    ...body,
  ];
}

export const lmsCsv = (recipients: readonly Recipient[], columns: readonly GradeColumn[], target: Target): string =>
  formatCsv(target.lms === 'moodle' ? moodleRows(recipients, columns) : canvasRows(recipients, columns, target));
