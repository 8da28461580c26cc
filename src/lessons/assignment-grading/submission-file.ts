// Programs and submission files (docs/contributing/storage-formats.md).
// They hold no results, and are read as untrusted input.

import { decodeText, decodeUnicode, isBinary } from '../../base/lib/encoding/unicode.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { printable } from './outcome.ts';

export type FileContent = Pick<Blob, 'size' | 'arrayBuffer'>;

export interface SubmissionFile {
  name: string;
  studentId: string;
  /** TypeScript, by assignment. */
  sources: Record<string, string>;
}

const format = 1;
export const maxBytes = 500_000;
const maxSources = 20;
const maxNameLength = 80;
const maxStudentIdLength = 16;
const tooLarge = `larger than ${maxBytes / 1000} kB`;

/** Throws if a teacher could not open the result. */
export function writeSubmission({ name, studentId, sources }: SubmissionFile, saved: Date): string {
  const content = { drydock: 'submission', format, name, student: studentId, saved: saved.toISOString(), sources };
  const text = `${JSON.stringify(content, null, 1)}\n`;
  if (new Blob([text]).size > maxBytes) throw new Error(`The submission would be ${tooLarge}. Shorten the program.`);
  return text;
}

async function readBytes(file: FileContent): Promise<Uint8Array> {
  if (file.size > maxBytes) throw new Error(`The file is ${tooLarge}.`);
  return new Uint8Array(await file.arrayBuffer());
}

/** Notepad and some upload forms append ".txt". */
export const isProgramName = (name: string): boolean => /\.m?ts(\.txt)?$/i.test(name);

/** Rejects with the reason if it cannot be a program. */
export async function readProgram(file: FileContent): Promise<string> {
  const bytes = await readBytes(file);
  const text = decodeText(bytes);
  if (text.trim() === '') throw new Error('The file is empty.');
  // A program may have a control character in a string, so `isBinary` counts only if the file is also invalid Unicode.
  if (text.includes('\0') || (isBinary(bytes) && decodeUnicode(bytes) === undefined))
    throw new Error('The file is damaged: it is not text.');
  return text;
}

/** Rejects with the reason if it is not a submission. */
export async function readSubmission(name: string, file: FileContent): Promise<SubmissionFile> {
  if (/\.(zip|tar|t?gz|7z|rar)$/i.test(name)) throw new Error('The file is an archive. Unpack it first.');
  const json = decodeUnicode(await readBytes(file));
  if (json === undefined && /\.json$/i.test(name)) throw new Error('The file is not UTF-8. Save it as UTF-8.');
  let content: unknown;
  try {
    content = JSON.parse(json ?? '');
  } catch {
    const problem = /\.json$/i.test(name) ? 'not valid JSON' : 'neither a .ts file nor a submission';
    throw new Error(`The file is ${problem}.`);
  }
  if (isObject(content) && content['drydock'] === 'progress')
    throw new Error('The file is not a submission, but a progress file.');
  if (!isObject(content) || content['drydock'] !== 'submission') throw new Error('The file is not a submission.');
  if (content['format'] !== format) throw new Error(`The file does not have format ${format}. Update Drydock.`);
  const sources = isObject(content['sources']) ? Object.entries(content['sources']) : [];
  if (sources.length === 0 || sources.some(([, text]) => typeof text !== 'string'))
    throw new Error('The file is damaged: "sources" must hold programs.');
  if (sources.length > maxSources)
    throw new Error(`The file holds ${sources.length} programs, but the limit is ${maxSources}.`);
  const text = (value: unknown, length: number) =>
    typeof value === 'string' ? printable(value).trim().normalize().slice(0, length) : '';
  return {
    name: text(content['name'], maxNameLength) || 'Unnamed',
    studentId: text(content['student'], maxStudentIdLength),
    sources: Object.fromEntries(sources) as Record<string, string>,
  };
}
