// Validates the flags of `explore`.

import type { Flags } from '../../base/command/flags.ts';
import { checkSharedFlags, wholeNumber } from '../whatif/flags.ts';
import { parseToken } from './faults.ts';
import type { Delete, Scenario } from './scenario.ts';
import { faultLimit, type SearchOptions } from './search.ts';

/** What one call asks for, whatever it explores. */
export interface ExploreRequest extends Omit<Scenario, 'changes'> {
  /** A path is a file, a folder, or "-" for stdin. */
  changes: ({ path: string } | Delete)[];
  options: SearchOptions;
  json: boolean;
}

function readChanges(flags: Flags): ExploreRequest['changes'] {
  const changes = flags.given.flatMap(([name, value]): ExploreRequest['changes'] => {
    if (name === 'filename') return [{ path: value }];
    return name === 'delete' ? [{ delete: value }] : [];
  });
  if (!flags.changed('filename')) throw new Error('-f is required, with an object that the program watches');
  if (flags.list('filename').filter((path) => path === '-').length > 1)
    throw new Error('-f - can be given only once, because standard input is one change');
  return changes;
}

function readOptions(flags: Flags): SearchOptions {
  const maxFaults = wholeNumber(flags, 'faults', faultLimit);
  const budgetMs = flags.duration('budget');
  if (budgetMs <= 0) throw new Error(`--budget must be a positive duration, such as 5m, not ${flags.string('budget')}`);
  if (!flags.changed('replay')) return { maxFaults, budgetMs };
  const token = flags.string('replay');
  parseToken(token);
  return { maxFaults, budgetMs, token };
}

/** Throws for a value that is out of range, or flags that do not go together. */
export function readRequest(flags: Flags): ExploreRequest {
  checkSharedFlags(flags);
  return {
    changes: readChanges(flags),
    ...(flags.changed('namespace') && { namespace: flags.string('namespace') }),
    ...(flags.changed('controllers') && { controllers: flags.list('controllers') }),
    invariants: flags.list('invariant'),
    exclude: flags.list('exclude'),
    options: readOptions(flags),
    json: flags.changed('output'),
  };
}
