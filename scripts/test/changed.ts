// Limits the quick tier to what a change can affect, for --changed.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../lib/run.mjs';
import { readSources, withImporters } from './imports.ts';
import { type Step, vitest } from './step.ts';
import { testFiles } from './test-files.ts';

/** With more files, the whole step is about as fast, and Windows would refuse the command line. */
const maxFiles = 200;

/** Changes to these can affect the verdict on any file. */
const isConfiguration = (path: string) => /^(lint\/|[^/]+$)/.test(path) && !path.endsWith('.md');

function affectedUnitTests(changed: string[]): string[] {
  const sources = readSources();
  // the lessons are loaded by patterns
  const bundlers = changed.some((path) => path.startsWith('lessons/'))
    ? [...sources].filter(([, text]) => /import\.meta\.glob|function lessonFolders/.test(text)).map(([path]) => path)
    : [];
  const affected = new Set(withImporters(sources, [...changed, ...bundlers]));
  // these read the docs and the source as text
  const isReader = (path: string) => /^test\/compatibility\/(docs|public-interface)/.test(path);
  return testFiles('unit').filter((path) => affected.has(path) || isReader(path));
}

/** Drops the build and the steps that need it. `changed` holds paths from the repository root. */
export function limitToChanges(steps: Step[], changed: string[]): Step[] {
  const checks = steps.filter(({ builds, after }) => !builds && !after);
  const has = (wanted: string) => checks.some(({ name }) => name === wanted);
  // a slow file may be its folder's only test
  const slow = testFiles('slow').filter((test) => changed.some((path) => dirname(path) === dirname(test)));
  if (slow.length > 0 && has('unit') && !has('slow'))
    checks.push({ name: 'slow', tiers: ['quick'], command: vitest('slow', ...slow) });
  // the linter and the layer check cannot start from a deleted file
  const isDeleted = (path: string) => !existsSync(join(root, path));
  if (changed.length > maxFiles || changed.some(isConfiguration) || changed.some(isDeleted)) return checks;
  const files = changed.map((path) => `./${path}`);
  return checks.flatMap((step) => {
    const on = (paths: string[], ...command: string[]) =>
      paths.length > 0 ? { ...step, command: [...command, ...paths] } : [];
    const without = (...words: string[]) => step.command.filter((word) => !words.includes(word));
    switch (step.name) {
      case 'unit': {
        const tests = affectedUnitTests(changed);
        return tests.length > maxFiles ? step : on(tests, ...step.command);
      }
      case 'lint':
        return on(files, ...without('.'), '--no-errors-on-unmatched');
      case 'markup':
        return on(
          files.filter((path) => path.endsWith('.svelte')),
          ...without('src/**/*.svelte'),
        );
      case 'layers':
        // it follows their imports, and so finds any cycle through them
        return on(
          files.filter((path) => /^\.\/(src|workers|lessons)\/.*\.(ts|svelte)$/.test(path)),
          ...without('src', 'workers', 'lessons'),
        );
      default:
        return step;
    }
  });
}
