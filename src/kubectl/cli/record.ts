// --record: the command line is remembered in an annotation of what it changes; `rollout history` shows it. Upstream has called it deprecated for years, and
// courses go on using it.

import { bool, type Flags } from '../../command/flags.ts';

export const changeCause = 'kubernetes.io/change-cause';

export const recordFlag = bool(
  'record',
  'Record this command in the annotation kubernetes.io/change-cause of the changed objects.',
  { deprecated: '--record will be removed in the future' },
);

/** The command as upstream writes it: its words, then its flags with their values. */
export const causeOf = (path: string, args: readonly string[], flags: Flags): string =>
  [path, ...args, ...flags.given.map(([name, value]) => `--${name}=${name === 'token' ? 'CLASSIFIED' : value}`)].join(
    ' ',
  );
