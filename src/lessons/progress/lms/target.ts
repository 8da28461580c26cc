// The LMS that an export is for, and the kind of ID by which it will identify the students.

/** The columns by which Canvas identifies a student, in the order that it requires. */
export const canvasFields = ['ID', 'SIS User ID', 'SIS Login ID'] as const;
/** Named like the columns of Moodle's exports. */
export const moodleFields = ['ID number', 'Username', 'Email address', 'User ID'] as const;

export interface Target {
  lms: 'moodle' | 'canvas';
  moodleField: (typeof moodleFields)[number];
  canvasField: (typeof canvasFields)[number];
}

export const defaultTarget: Target = { lms: 'moodle', moodleField: 'ID number', canvasField: 'SIS User ID' };

const fieldOf = ({ lms, moodleField, canvasField }: Target) => (lms === 'moodle' ? moodleField : canvasField);

/** An ID is valid only for its own kind: as another kind, the same text may identify another student. */
export const idKindOf = (target: Target): string => `${target.lms}/${fieldOf(target)}`;

/** The index of the column with this header, in any case, or -1. */
export const columnNamed = (headers: readonly string[], name: string): number =>
  headers.findIndex((header) => header.toLowerCase() === name.toLowerCase());

/** Canvas leaves out the SIS columns for a teacher who may not see them. */
export const isFromCanvas = (headers: readonly string[]): boolean =>
  ['SIS User ID', 'SIS Login ID'].some((name) => columnNamed(headers, name) >= 0) ||
  ['Student', 'ID', 'Section'].every((name, column) => columnNamed(headers, name) === column);

/** The target that a roster's column holds the IDs for, if its header says so. */
export function targetOfColumn(headers: readonly string[], column: number, current: Target): Target | undefined {
  const isHeader = (field: string) => field.toLowerCase() === headers[column]?.toLowerCase();
  // In any other file, "ID" is more likely a student number than Canvas's own ID.
  const canvasField = canvasFields.find(isHeader);
  if (isFromCanvas(headers) && canvasField) return { ...current, lms: 'canvas', canvasField };
  const moodleField = moodleFields.find(isHeader);
  return current.lms === 'moodle' && moodleField ? { ...current, moodleField } : undefined;
}

/** The roster's column whose header names the target's kind of ID. */
export function columnOfTarget(headers: readonly string[], target: Target): number | undefined {
  const column = columnNamed(headers, fieldOf(target));
  return targetOfColumn(headers, column, target) ? column : undefined;
}
