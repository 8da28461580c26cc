// Defines the flags that several subcommands share.

import { array, bool, int, text } from '../../../base/command/flags.ts';

export const timeoutFlag = int('timeout', 'Seconds to wait before killing a container', { short: 't' });
export const indexFlag = int('index', 'The number of the container, if the service has several');
export const orphansFlag = bool('remove-orphans', 'Remove the containers of services that the files no longer have');

/** The flags that `create`, `up` and `run` share. */
export const prepareFlags = [
  bool('build', 'Build images even if they exist or can be pulled'),
  text('pull', "Replace the services' pull_policy: always, missing or never", {
    choices: ['always', 'missing', 'never'],
  }),
  orphansFlag,
];

/** The flags that `create` and `up` share. */
export const convergeFlags = [
  bool('no-build', 'Do not build images, even if they are missing'),
  array('scale', 'SERVICE=NUM: the number of containers of a service'),
  bool('force-recreate', 'Recreate containers even if they have not changed'),
];

/** The flags that `up` and `run` share. */
export const startFlags = [
  bool('detach', 'Run in the background', { short: 'd' }),
  bool('no-deps', 'Do not start the services that these depend on'),
];
