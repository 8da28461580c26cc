// The flags of `drydock up` and `drydock down`.

import { expandHome } from '../bridge/files/expand-home.ts';
import type { SettingsFlags } from '../bridge/up/settings/settings.ts';
import type { Flags } from '../command/flags.ts';
import { checkDirectoryFlag } from './built-site.ts';
import { readDockerClusterFlags } from './docker-flags.ts';
import { dockerSockets, optional, portFlag } from './flags.ts';
import { readOutboundFlags } from './outbound-flags.ts';

export type UpFlags = ReturnType<typeof readUpFlags>;

/** Throws if the flags are invalid. */
export function readUpFlags(flags: Flags) {
  const directory = optional(flags, 'directory');
  checkDirectoryFlag(directory);
  const isSwitch = (name: string, value: string) => flags.spec(name)?.bare === value;
  return {
    args: flags.given.map(([name, value]) => (isSwitch(name, value) ? `--${name}` : `--${name}=${value}`)),
    ...readDockerClusterFlags(flags, 'up'),
    ...readSettingsFlags(flags),
    socketPath: oneSocket(flags),
    updateKubeconfig: flags.bool('update-kubeconfig'),
    open: !flags.bool('no-open'),
    dryRun: flags.bool('dry-run'),
    port: flags.changed('port') ? portFlag(flags) : undefined,
    directory,
    course: expandHome(optional(flags, 'course')),
    offline: flags.bool('offline'),
    outside: readOutboundFlags(flags),
  };
}

function readSettingsFlags(flags: Flags): SettingsFlags {
  const { nodes, settings } = readDockerClusterFlags(flags, 'up');
  return {
    nodes,
    hostAccess: flags.changed('allow-host-access') ? settings.hostAccess : undefined,
    publish: flags.changed('publish') ? settings.publish : undefined,
  };
}

/** Throws if the flags are invalid. */
export function readDownFlags(flags: Flags) {
  return { volumes: flags.bool('volumes'), socketPath: oneSocket(flags), dataDir: optional(flags, 'data-dir') };
}

function oneSocket(flags: Flags): string | undefined {
  const [socket, ...others] = dockerSockets(flags.list('docker'));
  if (others.length > 0) throw new Error('--docker must name one engine, which runs all nodes');
  return socket;
}
