// The rules by which Moodle (grade/import/csv) and Canvas (GradebookImporter) read a grade file. Each function returns
// the gradebook after the import, and throws where the LMS would refuse the file, ask, or ignore a part of it.

import { readCsv } from './csv.ts';

/** A student as both systems know them. */
export interface Enrolled {
  first: string;
  last: string;
  userId: string;
  number: string;
  login: string;
}

/** The grades by the student's login and the column's title. */
export type Gradebook = Record<string, Record<string, number>>;

const maxTitleLength = 255;

function checkTitles(titles: readonly string[]): void {
  if (new Set(titles).size < titles.length) throw new Error('two columns have the same title');
  if (titles.some((title) => title.length > maxTitleLength)) throw new Error('a title is too long');
}

function enter(gradebook: Gradebook, { login }: Enrolled, cells: [title: string, grade: string][], max: number): void {
  if (gradebook[login]) throw new Error(`a second row overwrites the grades of ${login}`);
  const invalid = cells.find(([, grade]) => !/^\d+(\.\d+)?$/.test(grade) || Number(grade) > max);
  if (invalid) throw new Error(`"${invalid[1]}" is not a grade`);
  gradebook[login] = Object.fromEntries(cells.map(([title, grade]) => [title, Number(grade)]));
}

const moodleMaximum = 100;

/** `ID` is mapped to `field`, `Name` is ignored, and every other column becomes a new grade item. */
export function importIntoMoodle(file: string, course: readonly Enrolled[], field: keyof Enrolled): Gradebook {
  const [header = [], ...rows] = readCsv(file).map((row) => row.map((cell) => cell.trim()));
  const titles = header.filter((title) => title !== 'ID' && title !== 'Name');
  checkTitles(titles);
  const gradebook: Gradebook = {};
  for (const row of rows) {
    const cell = (title: string) => row[header.indexOf(title)] ?? '';
    // PHP takes "0" for empty.
    if (['', '0'].includes(cell('ID'))) throw new Error('a row without an ID is given to the previous student');
    const [student, other] = course.filter((each) => each[field] === cell('ID'));
    if (!student || other) throw new Error(`no single user has the ID ${cell('ID')}`);
    // For a new item, only a hyphen means no grade.
    const graded = titles.filter((title) => cell(title) !== '-');
    const cells = graded.map((title): [string, string] => [title, cell(title)]);
    enter(gradebook, student, cells, moodleMaximum);
  }
  return gradebook;
}

/** In any cell that looks like a number, the last comma or point becomes the decimal point, and the others vanish. */
function asCanvasReads(cell: string): string {
  if (!/^-?[\d.,]+%?$/.test(cell)) return cell;
  const trimmed = cell.replace(/[.,]+$/, '');
  return trimmed.replace(/[.,](?=.*[.,])/g, '').replace(',', '.');
}

const canvasLeadingColumns = ['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section'];
const canvasIgnoredTitle = /(Current|Final) (Score|Points|Grade)|Override (Score|Grade)/;
const canvasAssignmentId = /\s\(\d+\)$/;

/** Canvas tries each kind of ID in turn, and then the name. */
function findInCanvas([name, userId = '', number, login]: string[], course: readonly Enrolled[]): Enrolled | undefined {
  return (
    course.find((each) => Number(each.userId) === Number.parseInt(userId, 10)) ??
    course.find((each) => each.number === number) ??
    course.find((each) => each.login === login) ??
    course.find(({ first, last }) => name === `${first} ${last}` || name === `${last}, ${first}`)
  );
}

export function importIntoCanvas(file: string, course: readonly Enrolled[]): Gradebook {
  const [header = [], ...rows] = readCsv(file).map((row) => row.map(asCanvasReads));
  if (!canvasLeadingColumns.every((title, at) => header[at] === title)) throw new Error('invalid header row');
  const titles = header.slice(canvasLeadingColumns.length);
  checkTitles(titles);
  const special = titles.find((title) => canvasIgnoredTitle.test(title) || canvasAssignmentId.test(title));
  if (special) throw new Error(`the column "${special}" is ignored, or overwrites another assignment`);

  const isPointsRow = ([first = '']: string[]) => first.includes('Points Possible');
  const [points, ...morePoints] = rows.filter(isPointsRow);
  if (!points || morePoints.length > 0) throw new Error('exactly one row must give the points possible');
  const max = Math.min(...points.slice(canvasLeadingColumns.length).map(Number));
  if (!(max > 0)) throw new Error('a column has no points possible');

  const gradebook: Gradebook = {};
  for (const row of rows.filter((each) => !isPointsRow(each))) {
    const student = findInCanvas(row, course);
    if (!student) throw new Error(`unknown student ${row[0]}`);
    const cells = titles.map((title): [string, string] => [title, row[header.indexOf(title)]!.trim()]);
    const graded = cells.filter(([, grade]) => grade !== '');
    enter(gradebook, student, graded, max);
  }
  return gradebook;
}
