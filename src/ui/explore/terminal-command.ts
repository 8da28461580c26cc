// The `explore` command that does the same as the dialog.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import { formatDuration } from '../../base/lib/go-duration.ts';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import type { Apply, Change, Scenario } from '../../experiments/explore/scenario.ts';
import { defaults } from '../../experiments/explore/search.ts';
import { isDefinition, type ManifestFiles } from './manifest-files.ts';

const hasOnlyDefinitions = ({ apply }: Apply) => apply.every(isDefinition);

/** A definition is identified by its name, because the stored one has defaults. */
function definitionFiles({ apply }: Apply, { all }: ManifestFiles): (Apply | undefined)[] {
  const candidates = all.filter(hasOnlyDefinitions);
  const fileOf = (name: string) => candidates.find((file) => file.apply.some(({ metadata }) => metadata.name === name));
  return [...new Set(apply.map(({ metadata }) => fileOf(metadata.name)))];
}

/** With undefined for what no flag can express. */
function flagsOf(change: Change, files: ManifestFiles): (string | undefined)[] {
  if ('delete' in change) {
    const isPlain = !change.cascade && (change.namespace ?? files.namespace) === files.namespace;
    return [isPlain ? `--delete=${shellQuote(change.delete)}` : undefined];
  }
  const file = files.all.find((each) => deepEqual(each, change));
  const found = !file && hasOnlyDefinitions(change) ? definitionFiles(change, files) : [file];
  return found.map((each) => each && `-f ${shellQuote(each.source)}`);
}

/** Undefined unless the files have all that the scenario applies. */
export function terminalCommand(
  program: string,
  { changes, invariants = [], exclude = [] }: Scenario,
  { maxFaults, budgetMs }: typeof defaults,
  files: ManifestFiles,
): string | undefined {
  const flags = changes.flatMap((change) => flagsOf(change, files));
  if (flags.length === 0 || flags.includes(undefined)) return undefined;
  return [
    `explore ${shellQuote(program)}`,
    ...flags,
    files.namespace !== 'default' && `-n ${shellQuote(files.namespace)}`,
    ...invariants.map((expression) => `--invariant=${shellQuote(expression)}`),
    ...exclude.map((pattern) => `--exclude=${shellQuote(pattern)}`),
    maxFaults !== defaults.maxFaults && `--faults=${maxFaults}`,
    budgetMs !== defaults.budgetMs && `--budget=${formatDuration(budgetMs)}`,
  ]
    .filter(Boolean)
    .join(' ');
}
