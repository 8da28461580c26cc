// The flags of `drydock up` and `drydock down`.

import { posix, resolve } from 'node:path';
import { findAddon } from '../addons/registry.ts';
import type { Flags } from '../base/command/flags.ts';
import { emulationName } from '../kubernetes/api/emulation.ts';
import type { NodeMount } from '../nodes/docker/settings.ts';
import { expandHome } from './bridge/files/expand-home.ts';
import { checkDirectoryFlag } from './bridge/site/built-site.ts';
import { userDirectory } from './bridge/up/command-line.ts';
import { nodePathProblem } from './bridge/up/settings/mounts.ts';
import type { SettingsFlags } from './bridge/up/settings/settings.ts';
import type { SiteSettings } from './bridge/up/state.ts';
import { readDockerClusterFlags } from './docker-flags.ts';
import { addonsFlag, dockerSockets, optional, portFlag } from './flags.ts';
import { readOutboundFlags } from './outbound-flags.ts';

export type UpFlags = ReturnType<typeof readUpFlags>;

/** Throws if the flags are invalid. */
export function readUpFlags(flags: Flags) {
  return {
    ...readSettingsFlags(flags),
    site: readSiteFlags(flags),
    socketPath: oneSocket(flags),
    updateKubeconfig: flags.changed('update-kubeconfig') ? flags.bool('update-kubeconfig') : undefined,
    open: !flags.bool('no-open'),
    dryRun: flags.bool('dry-run'),
    foreground: flags.bool('foreground'),
    recover: flags.bool('recover'),
    port: flags.changed('port') ? portFlag(flags) : undefined,
  };
}

/** Has only the settings that are on the command line. An empty value clears one. */
function readSiteFlags(flags: Flags): Partial<SiteSettings> {
  const { allow, offline, mirrors } = readOutboundFlags(flags);
  const folder = (name: string) => flags.string(name) && resolve(userDirectory(), expandHome(flags.string(name)) ?? '');
  checkDirectoryFlag(folder('directory') || undefined);
  return {
    ...(flags.changed('directory') && { directory: folder('directory') }),
    ...(flags.changed('course') && { course: folder('course') }),
    ...(flags.changed('offline') && { offline }),
    ...(flags.changed('allow') && { allow: allow.filter(Boolean) }),
    ...(flags.changed('registry-mirror') && { mirrors }),
  };
}

function readSettingsFlags(flags: Flags): SettingsFlags {
  const { nodes, settings } = readDockerClusterFlags(flags, 'up');
  return {
    nodes,
    config: optional(flags, 'config'),
    mounts: flags.changed('mount') ? parseMounts(flags.list('mount').filter(Boolean)) : undefined,
    allowedMounts: flags.list('allow-mount').filter(Boolean),
    addons: flags.changed('addons') ? dockerAddons(flags) : undefined,
    hostAccess: flags.changed('allow-host-access') ? settings.hostAccess : undefined,
    publish: flags.changed('publish') ? settings.publish : undefined,
  };
}

function dockerAddons(flags: Flags): string[] {
  const names = addonsFlag(flags);
  const unusable = names.find((name) => findAddon(name).podNetwork || name === emulationName);
  if (unusable) throw new Error(`the add-on ${unusable} is only for the page's emulated nodes`);
  return names;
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

export function oneSocket(flags: Flags): string | undefined {
  const [socket, ...others] = dockerSockets(flags.list('docker'));
  if (others.length > 0) throw new Error('--docker must name one engine, which runs all nodes');
  return socket;
}
