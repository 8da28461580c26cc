// Compares a test's result with the list of known failures.

import type { Result } from './ginkgo.ts';
import type { KnownFailure } from './known-failures.ts';

export const withoutTags = (name: string) => name.replace(/^(\[[^\]]*\] *)+|( *\[[^\]]*\])+$/g, '');

export function verdict({ name, passed }: Result, known: KnownFailure[]): { ok: boolean; description: string } {
  const entry = known.find(({ test }) => test === withoutTags(name));
  if (!entry) return { ok: passed, description: name };
  if (!passed) return { ok: true, description: `${name} (known failure: ${entry.reason})` };
  if (entry.onlyUnderLoad) return { ok: true, description: name };
  return { ok: false, description: `${name} (unexpected pass: remove it from test/suites/upstream/known-failures.ts)` };
}
