// The diagnostics of a Compose file, from the loader that `docker compose` uses.

import { defaultFiles, loadProject, type Problem, type Read } from '../../compose/loader/load.ts';
import { dirname, pathOf } from '../../files/path.ts';
import { originalName } from '../buffer-names.ts';
import type { Diagnostic } from '../diagnostic.ts';
import { sizeProblem } from '../limits.ts';

/** A file that is not its directory's default one is checked as an override of that. */
export async function composeDiagnostics({ name, text }: { name: string; text: string }, readOther: Read) {
  const path = pathOf(originalName(name));
  if (sizeProblem(text)) return [];
  const read: Read = async (file) => (file === path ? text : readOther(file));
  const defaults = (await defaultFiles(dirname(path), read)).filter((file) => dirname(file) === dirname(path));
  const files = defaults.includes(path) ? defaults : [...defaults.slice(0, 1), path];
  const found: Diagnostic[] = [];
  const add = (severity: Diagnostic['severity'], { message, at, isUnset }: Problem) => {
    if (at?.file !== path || !text.trim()) return;
    const { line } = at;
    const content = text.split('\n')[line - 1] ?? '';
    const place = { line, column: content.search(/\S|$/) + 1, endLine: line, endColumn: content.length + 1 };
    // The terminal may have the variable.
    found.push({ ...place, message, severity: isUnset ? 'info' : severity });
  };
  const options = { name: 'project', cwd: dirname(path), environment: {}, envFiles: [], profiles: ['*'], services: [] };
  await loadProject({ ...options, files, read, warn: (each) => add('warning', each) }).catch((e) => add('error', e));
  return found;
}
