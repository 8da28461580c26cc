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

/** Canvas leaves out the SIS columns for a teacher who may not see them. */
export const isFromCanvas = (headers: readonly string[]): boolean =>
  headers.includes('SIS User ID') ||
  headers.includes('SIS Login ID') ||
  headers.slice(0, 3).join() === 'Student,ID,Section';

/** The target that a roster's column holds the IDs for, if its header says so. */
export function targetOfColumn(headers: readonly string[], column: number, current: Target): Target | undefined {
  // In any other file, "ID" is more likely a student number than Canvas's own ID.
  const canvasField = canvasFields.find((field) => field === headers[column]);
  if (isFromCanvas(headers) && canvasField) return { ...current, lms: 'canvas', canvasField };
  const moodleField = moodleFields.find((field) => field === headers[column]);
  return current.lms === 'moodle' && moodleField ? { ...current, moodleField } : undefined;
}

/** The roster's column whose header names the target's kind of ID. */
export function columnOfTarget(headers: readonly string[], target: Target): number | undefined {
  const column = headers.indexOf(fieldOf(target));
  return targetOfColumn(headers, column, target) ? column : undefined;
}
