// Keeps Vitest from transforming and evaluating the same modules repeatedly.

import { readFileSync } from 'node:fs';
import type { Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * A glob import depends on other files. Vitest excludes it from the module cache, but not if it has a type argument.
 */
export const uncachedGlobs: Plugin = {
  name: 'uncached-globs',
  configureVitest({ defineCacheKeyGenerator }) {
    defineCacheKeyGenerator(({ sourceCode }) => (sourceCode.includes('import.meta.glob') ? false : ''));
  },
};

/** Runs the files that call `vi.resetModules()` last, since each discards the modules that its worker has loaded. */
export class ModuleResetsLast extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const projects = [...new Set(sorted.map(({ project }) => project))];
    const resetting = new Set(files.filter(({ moduleId }) => readFileSync(moduleId, 'utf8').includes('resetModules(')));
    const rank = (file: TestSpecification) => 2 * projects.indexOf(file.project) + Number(resetting.has(file));
    return sorted.sort((a, b) => rank(a) - rank(b));
  }
}
