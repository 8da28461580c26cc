// Limits the quick tier to what a change can affect, for --changed.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../lib/run.mjs';
import { type Step, vitest } from './step.ts';
import { testFiles } from './test-files.ts';

/** With more files, the whole step is about as fast, and Windows would refuse the command line. */
const maxFiles = 200;

/** Changes to these can affect the verdict on any file. */
const isConfiguration = (path: string) => /^(lint\/|[^/]+$)/.test(path) && !path.endsWith('.md');

/** Drops the build and the steps that need it. `changed` holds paths from the repository root. */
export function limitToChanges(steps: Step[], changed: string[]): Step[] {
  const checks = steps.filter(({ builds, after }) => !builds && !after);
  const has = (wanted: string) => checks.some(({ name }) => name === wanted);
  // a slow file may be its folder's only test
  const slow = testFiles('slow').filter((test) => changed.some((path) => dirname(path) === dirname(test)));
  if (slow.length > 0 && has('unit') && !has('slow'))
    checks.push({ name: 'slow', tiers: ['quick'], command: vitest('slow', ...slow) });
  // imports do not lead to a deleted file, so its dependants cannot be found
  const isDeleted = (path: string) => !existsSync(join(root, path));
  if (changed.length > maxFiles || changed.some(isConfiguration) || changed.some(isDeleted)) return checks;
  const files = changed.map((path) => `./${path}`);
  return checks.flatMap((step) => {
    const on = (paths: string[], ...command: string[]) =>
      paths.length > 0 ? { ...step, command: [...command, ...paths] } : [];
    const without = (...words: string[]) => step.command.filter((word) => !words.includes(word));
    switch (step.name) {
      case 'unit': {
        // these read the docs and the source as text, which no import reveals
        const readers = testFiles('unit').filter((path) => /^test\/compatibility\/(docs|public-interface)/.test(path));
        return on([...files, ...readers], 'vitest', 'related', '--run', '--project', 'unit');
      }
      case 'lint':
        return on(files, ...without('.'), '--no-errors-on-unmatched');
      case 'layers':
        // it follows their imports, and so finds any cycle through them
        return on(
          files.filter((path) => /^\.\/(src|workers)\/.*\.(ts|svelte)$/.test(path)),
          ...without('src', 'workers'),
        );
      default:
        return step;
    }
  });
}
