// progress.csv: a class's progress as a table for a spreadsheet.

import { formatCsv } from '../csv.ts';
import type { Student } from '../progress-file.ts';
import type { ClassLessons } from './column.ts';
import { fixedColumns } from './fixed-columns.ts';
import { type ReleasedLayout, releasedColumns } from './released-columns.ts';

export type Layout = 'fixed' | ReleasedLayout;

export function progressCsv(students: readonly Student[], lessons: ClassLessons, layout: Layout): string {
  const columns = layout === 'fixed' ? fixedColumns(lessons) : releasedColumns(layout, lessons, students);
  const rows = students.map((student) => columns.map((column) => column.cell(student) ?? ''));
  return formatCsv([columns.map(({ header }) => header), ...rows]);
}
