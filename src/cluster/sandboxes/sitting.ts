// The exam in a sandbox file.

import { attempt } from '../../lib/errors.ts';
import type { SandboxContent } from '../persistence/sandbox-file.ts';
import type { SandboxRecipe } from '../persistence/sandbox-recipe.ts';

/**
 * Undefined unless its set-up had finished. `paper` is '' if the file names none. A file can claim no other owner,
 * because that would stand for the learner's consent to run a lesson's or paper's set-up scripts.
 */
export function sittingIn(content: SandboxContent | SandboxRecipe): { paper: string; isMarked: boolean } | undefined {
  if (!('store' in content)) return undefined;
  const { began, tasks, flagged, isMarked } =
    attempt(() => JSON.parse(content.kept['drydock/exam-sitting'] ?? '')) ?? {};
  if (!Number.isFinite(began) || began <= 0 || ![tasks, flagged].every(Array.isArray)) return undefined;
  return { paper: content.owner?.startsWith('exam/') ? content.owner : '', isMarked: Boolean(isMarked) };
}
