// Defines the flags that several subcommands share.

import { bool, int } from '../../command/flags.ts';

export const timeoutFlag = int('timeout', 'Seconds to wait before killing a container', { short: 't' });
export const orphansFlag = bool('remove-orphans', 'Remove the containers of services that the files no longer have');

/** The flags that `up` and `run` share. */
export const startFlags = [
  bool('detach', 'Run in the background', { short: 'd' }),
  bool('build', 'Build images even if they exist'),
  bool('no-deps', 'Do not start the services that these depend on'),
  orphansFlag,
];
