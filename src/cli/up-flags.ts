// The flags of `drydock up` and `drydock down`.

import { posix } from 'node:path';
import { expandHome } from '../bridge/files/expand-home.ts';
import { nodePathProblem } from '../bridge/up/settings/mounts.ts';
import type { SettingsFlags } from '../bridge/up/settings/settings.ts';
import type { Flags } from '../command/flags.ts';
import type { NodeMount } from '../cri/docker/settings.ts';
import { checkDirectoryFlag } from './built-site.ts';
import { readDockerClusterFlags } from './docker-flags.ts';
import { addonsFlag, dockerSockets, optional, portFlag } from './flags.ts';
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
    config: optional(flags, 'config'),
    mounts: flags.changed('mount') ? parseMounts(flags.list('mount').filter(Boolean)) : undefined,
    allowedMounts: flags.list('allow-mount').filter(Boolean),
    addons: flags.changed('addons') ? addonsFlag(flags) : undefined,
    hostAccess: flags.changed('allow-host-access') ? settings.hostAccess : undefined,
    publish: flags.changed('publish') ? settings.publish : undefined,
  };
}

const mountSyntax = /^(?<source>.+?):(?<target>[^:]+)(?::(?<mode>r[ow]))?$/;

function parseMounts(entries: string[]): NodeMount[] {
  const mounts = entries.map((entry) => {
    const { source, target = '', mode } = mountSyntax.exec(entry)?.groups ?? {};
    const usage = `--mount must be HOST:NODE or HOST:NODE:ro, such as ./data:/data, not ${JSON.stringify(entry)}`;
    if (!source) throw new Error(usage);
    const problem = nodePathProblem(target);
    if (problem) throw new Error(`${usage}: NODE ${problem}`);
    return { source, target: posix.resolve(target), readOnly: mode === 'ro' };
  });
  const twice = mounts.find((mount, i) => mounts.findIndex(({ target }) => target === mount.target) !== i);
  if (twice) throw new Error(`--mount names the node's path ${twice.target} twice`);
  return mounts;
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
