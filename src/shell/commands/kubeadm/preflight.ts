// Preflight checks of the machine, and how their failures are reported. Upstream: cmd/kubeadm/app/preflight.

import { strings } from '../../../command/flags.ts';
import type { CommandContext } from '../../../kubectl/cli/command.ts';

export const ignoreErrorsFlag = strings('ignore-preflight-errors', "Checks whose errors become warnings, or 'all'");

/** Throws unless all `problems`, which are keyed by their check's name, are ignored. */
export function runChecks({ kube, flags }: CommandContext, problems: Map<string, string>): void {
  const ignored = flags.list('ignore-preflight-errors').map((name) => name.toLowerCase());
  let errors = '';
  for (const [name, problem] of problems) {
    if (ignored.includes('all') || ignored.includes(name.toLowerCase())) kube.err(`\t[WARNING ${name}]: ${problem}\n`);
    else errors += `\t[ERROR ${name}]: ${problem}\n`;
  }
  if (errors)
    throw new Error(
      `[preflight] Some fatal errors occurred:\n${errors}[preflight] If you know what you are doing, you can make a check non-fatal with \`--ignore-preflight-errors=...\``,
    );
}
