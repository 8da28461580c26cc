// Stores a class in the state directory (docs/contributing/storage-formats.md has the format).
//
// Invariants: each row is its own file, so damage affects one student, whose page sends the row again. A damaged file
// is renamed, never overwritten. Only `eraseBoards` deletes anything.

import { randomInt, randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText } from '../../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { writePrivateFile } from '../files/private-file.ts';
import { secret } from '../site/browser-auth.ts';
import type { BoardStore, StoredRow } from './board.ts';
import { parseReport } from './report.ts';
import type { ClassSecrets } from './routes.ts';

const format = 1;
const secretsFile = 'class.json';
const rowFileName = /^(?<id>[\w-]{16})\.json$/;

/** No ambiguous characters, because people read the code aloud and type it. */
const letters = 'abcdefghjkmnpqrstuvwxyz23456789';
const newCode = () => Array.from({ length: 8 }, () => letters[randomInt(letters.length)]).join('');

export const boardsDirectory = (state: string): string => join(state, 'classes');
const namesIn = (directory: string) => (existsSync(directory) ? readdirSync(directory) : []);

function readFields(file: string): Record<string, unknown> {
  try {
    const content = JSON.parse(decodeText(readFileSync(file)));
    return isObject(content) ? content : {};
  } catch {
    return {};
  }
}

function readSecrets(file: string): ClassSecrets | undefined {
  const { code, board } = readFields(file);
  const isValid = typeof code === 'string' && /^\w+$/.test(code) && typeof board === 'string' && board !== '';
  return isValid ? { code, board } : undefined;
}

/** The copy of the secrets in the folder of the class that was served last. */
function backupSecrets(state: string): ClassSecrets | undefined {
  const [newest] = namesIn(boardsDirectory(state))
    .map((code) => join(boardsDirectory(state), code, secretsFile))
    .filter((file) => existsSync(file))
    .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  return newest ? readSecrets(newest) : undefined;
}

function readRow(file: string, id: string): StoredRow | undefined {
  const { format: version, progress, updatedAt, removed } = readFields(file);
  if (typeof version === 'number' && version > format)
    throw new Error(`${file} has format ${version}: update Drydock, or start another class with --new`);
  const text = JSON.stringify(progress ?? null);
  if (removed === true) return { id, removed };
  return typeof updatedAt === 'number' && parseReport(text) ? { id, text, updatedAt } : undefined;
}

/** Opens the last class, or a new one. If the disk cannot be written, it warns and the class runs from memory. */
export function openClass(
  state: string,
  { isNew, warn }: { isNew: boolean; warn: (message: string) => void },
): ClassSecrets & { store: BoardStore; directory: string } {
  let isFailing = false;
  const attempt = (change: () => void) => {
    try {
      change();
      isFailing = false;
    } catch (error) {
      if (!isFailing) warn(`the class could not be stored, so download the CSV before you exit: ${messageOf(error)}`);
      isFailing = true;
    }
  };
  const write = (file: string, content: object) => attempt(() => writePrivateFile(file, JSON.stringify(content)));
  const quarantine = (file: string, consequence: string) =>
    attempt(() => {
      const target = `${file}.damaged-${randomUUID().slice(0, 8)}`;
      renameSync(file, target);
      warn(`a damaged file was kept as ${target}. ${consequence}`);
    });

  const current = join(state, secretsFile);
  let secrets = isNew ? undefined : readSecrets(current);
  if (!secrets && !isNew && existsSync(current)) {
    secrets = backupSecrets(state);
    quarantine(current, secrets ? 'The links were restored from a backup.' : 'The class has new links.');
  }
  secrets ??= { code: newCode(), board: secret() };
  const directory = join(boardsDirectory(state), secrets.code);
  for (const file of [join(directory, secretsFile), current]) write(file, secrets);

  const rows = namesIn(directory).flatMap((name) => {
    const id = rowFileName.exec(name)?.groups?.['id'];
    if (!id) return [];
    const row = readRow(join(directory, name), id);
    if (!row) quarantine(join(directory, name), 'The row returns when its student next opens the page.');
    return row ?? [];
  });
  const save = (row: StoredRow) =>
    write(join(directory, `${row.id}.json`), {
      format,
      ...('removed' in row ? { removed: true } : { updatedAt: row.updatedAt, progress: JSON.parse(row.text) }),
    });
  return { ...secrets, directory, store: { rows, save } };
}

/** Deletes the boards of all classes. The current class keeps its links. */
export const eraseBoards = (state: string): void => rmSync(boardsDirectory(state), { recursive: true, force: true });
