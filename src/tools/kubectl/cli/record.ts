// --record: stores the command line in an annotation, which `rollout history` shows. It is deprecated upstream, but
// courses still use it.

import { bool, type Flags } from '../../../base/command/flags.ts';

export const changeCause = 'kubernetes.io/change-cause';

export const recordFlag = bool(
  'record',
  'Record this command in the annotation kubernetes.io/change-cause of the changed objects.',
  { deprecated: '--record will be removed in the future' },
);

/** The command in upstream's format: arguments, and then flags with their values. */
export function causeOf(path: string, args: readonly string[], flags: Flags): string {
  const flagWords = flags.given.map(([name, value]) => `--${name}=${name === 'token' ? 'CLASSIFIED' : value}`);
  return [path, ...args, ...flagWords].join(' ');
}
