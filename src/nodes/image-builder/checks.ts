// BuildKit's build checks: warnings about a Dockerfile that builds, but probably does not do what was meant.

import { pluralize } from '../../base/lib/pluralize.ts';
import type { Dockerfile, Stage } from './dockerfile.ts';
import { jsonArray } from './words.ts';

const rule = 'JSONArgsRecommended';

/** The value of an option of the `check` directive, such as "skip" in "skip=all;error=true". */
function checkOption(check: string, name: string): string {
  const options = check.split(';').map((option) => option.split('=').map((part) => part.trim()));
  return options.find(([key]) => key === name)?.[1] ?? '';
}

function shellFormWarnings(stages: readonly Stage[]): string[] {
  const warnings: string[] = [];
  // An explicit SHELL, in the stage or one that it extends, shows that the shell form is intended.
  const setsShell = new Map<string | undefined, boolean>();
  for (const { base, name, instructions } of stages) {
    let hasShell = setsShell.get(base.toLowerCase()) ?? false;
    for (const { keyword, rest, line } of instructions) {
      hasShell ||= keyword === 'SHELL';
      if (keyword !== 'CMD' && keyword !== 'ENTRYPOINT') continue;
      if (hasShell || jsonArray(rest)) continue;
      warnings.push(
        ` - ${rule}: JSON arguments recommended for ${keyword} to prevent unintended behavior related to OS signals (line ${line})\n`,
      );
    }
    setsShell.set(name, hasShell);
  }
  return warnings;
}

/** The summary that follows a build; empty if there are no warnings. */
export function buildWarnings({ stages, check }: Dockerfile): string {
  const skipped = checkOption(check, 'skip').split(',');
  const isSkipped = skipped.some((name) => ['all', rule].includes(name.trim()));
  const warnings = isSkipped ? [] : shellFormWarnings(stages);
  if (checkOption(check, 'error') === 'true') {
    warnings.push(' - "check=error=true" has no effect here. Docker has more checks, and fails if any of them warns\n');
  }
  if (warnings.length === 0) return '';
  return `\n ${pluralize(warnings.length, 'warning')} found:\n${warnings.join('')}`;
}
