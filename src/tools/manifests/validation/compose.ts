// The diagnostics of a Compose file, from the loader that `docker compose` uses.

import { dirname, pathOf } from '../../../base/files/path.ts';
import { defaultFiles, type Read } from '../../compose/loader/default-files.ts';
import { InvalidKeys } from '../../compose/loader/deferred-errors.ts';
import { loadProject } from '../../compose/loader/load.ts';
import type { Problem } from '../../compose/loader/reporter.ts';
import { originalName } from '../buffer-names.ts';
import type { Diagnostic } from '../diagnostic.ts';
import { sizeProblem } from '../limits.ts';

/** A file that Compose does not load by default is checked as an override of its directory's default file. */
async function filesToLoad(path: string, read: Read): Promise<string[]> {
  const folder = dirname(path);
  const nearest = await defaultFiles(folder, read);
  const defaults = nearest.filter((file) => dirname(file) === folder);
  if (defaults.includes(path)) return defaults;
  const [base] = defaults;
  return base ? [base, path] : [path];
}

/** The range of a line, without its indentation. */
function rangeOfLine(text: string, line: number) {
  const content = text.split('\n')[line - 1] ?? '';
  const indentation = content.length - content.trimStart().length;
  return { line, column: indentation + 1, endLine: line, endColumn: content.length + 1 };
}

export async function composeDiagnostics({ name, text }: { name: string; text: string }, readOther: Read) {
  const path = pathOf(originalName(name));
  if (sizeProblem(text)) return [];
  const read: Read = async (file) => (file === path ? text : readOther(file));

  const diagnostics: Diagnostic[] = [];
  function report(severity: Diagnostic['severity'], { message, at, isUnset }: Problem): void {
    if (at?.file !== path || !text.trim()) return;
    diagnostics.push({
      ...rangeOfLine(text, at.line),
      message,
      // A variable that is unset here may be set in the terminal.
      severity: isUnset ? 'info' : severity,
    });
  }

  await loadProject({
    name: 'project',
    cwd: dirname(path),
    files: await filesToLoad(path, read),
    environment: {},
    envFiles: [],
    profiles: ['*'],
    services: [],
    read,
    warn: (problem) => report('warning', problem),
  }).catch((error) => {
    for (const problem of error instanceof InvalidKeys ? error.problems : [error]) report('error', problem);
  });
  return diagnostics;
}
