// BuildKit's build checks: warnings about a Dockerfile that builds, but probably does not do what was meant.

import { type Dockerfile, jsonArray, type Stage } from './dockerfile.ts';

/** An explicit SHELL, in the stage or one that it extends, shows that the shell form is intended. */
function setsShell(stages: readonly Stage[], stage: Stage, before = Infinity): boolean {
  if (stage.instructions.some(({ keyword, line }) => keyword === 'SHELL' && line < before)) return true;
  const parent = stages.slice(0, stages.indexOf(stage)).findLast(({ name }) => name === stage.base.toLowerCase());
  return parent !== undefined && setsShell(stages, parent);
}

/** The summary that follows a build; empty if there are no warnings. */
export function buildWarnings({ stages }: Dockerfile): string {
  const warnings = stages.flatMap((stage) =>
    stage.instructions
      .filter(({ keyword, rest }) => /^(CMD|ENTRYPOINT)$/.test(keyword) && rest && !jsonArray(rest))
      .filter(({ line }) => !setsShell(stages, stage, line))
      .map(
        ({ keyword, line }) =>
          ` - JSONArgsRecommended: JSON arguments recommended for ${keyword} to prevent unintended behavior related to OS signals (line ${line})\n`,
      ),
  );
  const { length } = warnings;
  return length > 0 ? `\n ${length} warning${length === 1 ? '' : 's'} found:\n${warnings.join('')}` : '';
}
