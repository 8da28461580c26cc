// BuildKit's build checks: warnings about a Dockerfile that builds, but probably does not do what was meant.

import { pluralize } from '../lib/pluralize.ts';
import { type Dockerfile, jsonArray, type Stage } from './dockerfile.ts';

/** An explicit SHELL, in the stage or one that it extends, shows that the shell form is intended. */
function setsShell(stages: readonly Stage[], stage: Stage, before = Infinity): boolean {
  if (stage.instructions.some(({ keyword, line }) => keyword === 'SHELL' && line < before)) return true;
  const parent = stages.slice(0, stages.indexOf(stage)).findLast(({ name }) => name === stage.base.toLowerCase());
  return parent !== undefined && setsShell(stages, parent);
}

/** The summary that follows a build; empty if there are no warnings. */
export function buildWarnings({ stages }: Dockerfile): string {
  const warnings: string[] = [];
  for (const stage of stages) {
    for (const { keyword, rest, line } of stage.instructions) {
      if (keyword !== 'CMD' && keyword !== 'ENTRYPOINT') continue;
      const isShellForm = rest !== '' && !jsonArray(rest);
      if (!isShellForm || setsShell(stages, stage, line)) continue;
      warnings.push(
        ` - JSONArgsRecommended: JSON arguments recommended for ${keyword} to prevent unintended behavior related to OS signals (line ${line})\n`,
      );
    }
  }
  if (warnings.length === 0) return '';
  return `\n ${pluralize(warnings.length, 'warning')} found:\n${warnings.join('')}`;
}
