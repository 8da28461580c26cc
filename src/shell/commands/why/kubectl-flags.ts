// Reads flags from the arguments of a recorded kubectl command.

import { flagList } from '../../../base/command/flags.ts';
import { scan } from '../../../base/command/scan.ts';

/** The values of some of kubectl's flags. */
export function flagsIn(args: string[], names: string): { name: string; value: string }[] {
  const tokens = [...scan(args, flagList(names))];
  return tokens.filter((token) => token.type === 'flag').map(({ spec, value }) => ({ name: spec.name, value }));
}
