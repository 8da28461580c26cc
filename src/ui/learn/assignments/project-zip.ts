// Packs an assignment for the student's own editor. Loaded on demand.

import { strToU8, zipSync } from 'fflate';
import { editorProject } from '../../../lessons/assignment-grading/editor-project.ts';

export function projectZip(assignment: string, program: string): Uint8Array<ArrayBuffer> {
  const files = editorProject(assignment, program).map(([name, text]) => [`${assignment}/${name}`, strToU8(text)]);
  return zipSync(Object.fromEntries(files)) as Uint8Array<ArrayBuffer>;
}
