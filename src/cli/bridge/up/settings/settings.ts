// The settings of the cluster of `drydock up`. They are stored, so a flag changes only its own setting.

import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { requireUnicode } from '../../../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../../../base/lib/errors.ts';
import { type DockerSettings, describeHostAccess, type NodeMount } from '../../../../nodes/docker/settings.ts';
import { checkSources } from '../../../../nodes/docker/storage/node-mounts.ts';
import { expandHome } from '../../files/expand-home.ts';
import { type KindSettings, readKindConfig } from './kind-config.ts';
import { askForConsent, createMissingSources, missingConsent, nodeNameAt, realSource } from './mounts.ts';
import { type Terminal, userTerminal } from './terminal.ts';

/** Plain JSON. */
export interface ClusterSettings {
  nodes: { labels?: Record<string, string> }[];
  addons: string[];
  docker: Pick<DockerSettings, 'hostAccess' | 'publish' | 'mounts'>;
}

/** Each is undefined unless its flag is on the command line. An empty value clears the setting. */
export interface SettingsFlags {
  /** The path of kind's file, or "-". It replaces the nodes, ports and mounts, and the other flags then add to it. */
  config?: string | undefined;
  nodes?: number | undefined;
  addons?: string[] | undefined;
  hostAccess?: DockerSettings['hostAccess'];
  publish?: DockerSettings['publish'];
  /** With the sources as they were typed. */
  mounts?: NodeMount[] | undefined;
  /** The paths that the user consents to mount. */
  allowedMounts?: string[] | undefined;
  dryRun?: boolean | undefined;
}

export function defaultSettings(nodes: number): ClusterSettings {
  return {
    nodes: Array.from({ length: nodes }, () => ({})),
    addons: [],
    docker: { hostAccess: 'denied', publish: {}, mounts: [] },
  };
}

/** May prompt, print notes and create the folders to mount. Rejects if the result is invalid or lacks consent. */
export async function resolveSettings(
  stored: ClusterSettings,
  flags: SettingsFlags,
  terminal = userTerminal(),
): Promise<ClusterSettings> {
  const file = flags.config ? await loadKindConfig(flags.config, terminal) : undefined;
  const known = file?.nodes ?? (flags.config === '' ? [] : stored.nodes);
  const count = flags.nodes ?? (file ?? stored).nodes.length;
  const nodes = Array.from({ length: count }, (_, i) => known[i] ?? {});
  const publish = file || flags.publish ? mergePorts(file?.publish, flags.publish) : stored.docker.publish;

  const nodeNames = nodes.map((_, i) => nodeNameAt(i));
  const isOnANode = ({ node }: NodeMount) => node === undefined || nodeNames.includes(node);
  const storedMounts = stored.docker.mounts ?? [];
  const hasNewMounts = file || flags.mounts;
  const mounts = (hasNewMounts ? mergeMounts(file?.mounts, flags.mounts, terminal) : storedMounts).filter(isOnANode);
  if (hasNewMounts) await prepareMounts(mounts, storedMounts, flags, terminal);
  else checkSources(mounts);
  const hostAccess = flags.hostAccess ?? stored.docker.hostAccess;
  return { nodes, addons: flags.addons ?? stored.addons, docker: { hostAccess, publish, mounts } };
}

async function prepareMounts(
  mounts: NodeMount[],
  stored: readonly NodeMount[],
  { allowedMounts = [], dryRun }: SettingsFlags,
  terminal: Terminal,
): Promise<void> {
  const request = missingConsent(mounts, stored, allowedMounts, terminal.directory);
  if (dryRun) {
    if (request) terminal.print(`These ${request.text}\nA real run asks for it, unless you add: ${request.flags}`);
    return;
  }
  if (request) await askForConsent(request, terminal);
  createMissingSources(mounts, terminal);
}

async function loadKindConfig(path: string, terminal: Terminal): Promise<KindSettings> {
  const name = path === '-' ? 'standard input' : path;
  const reading = path === '-' ? terminal.readInput() : readFile(resolve(terminal.directory, expandHome(path) ?? ''));
  const bytes = await reading.catch((error) => {
    throw new Error(`${name}: error reading file: ${messageOf(error)}`);
  });
  const text = requireUnicode(bytes, name);
  try {
    const file = readKindConfig(text);
    for (const note of file.notes) terminal.print(`${name}: ${note}.`);
    return file;
  } catch (error) {
    throw new Error(`${name}: ${messageOf(error)}`);
  }
}

/** The flags take precedence, for either port of a pair. */
function mergePorts(ofFile: Record<number, number> = {}, ofFlags: Record<number, number> = {}): Record<number, number> {
  const taken = Object.values(ofFlags);
  return { ...Object.fromEntries(Object.entries(ofFile).filter(([, local]) => !taken.includes(local))), ...ofFlags };
}

function mergeMounts(ofFile: NodeMount[] = [], ofFlags: NodeMount[] = [], { directory }: Terminal): NodeMount[] {
  const kept = ofFile.filter((mount) => !ofFlags.some(({ target }) => target === mount.target));
  return [...kept, ...ofFlags].map((mount) => ({ ...mount, source: realSource(mount.source, directory) }));
}

/** Lines for the output of `up`, each with the flag that clears its setting. */
export function describeSettings({ nodes, addons, docker }: ClusterSettings): string[] {
  const { hostAccess = 'denied', publish = {}, mounts = [] } = docker;
  const labels = nodes.flatMap(({ labels = {} }, i) =>
    Object.entries(labels).map(([key, value]) => `${key}=${value} on ${nodeNameAt(i)}`),
  );
  const ports = Object.entries(publish).map(([cluster, local]) => `localhost:${local} to the cluster's ${cluster}`);
  const folders = mounts.map(
    ({ source, target, readOnly, node = 'every node' }) =>
      `${source} at ${target} on ${node}${readOnly ? ', read-only' : ''}`,
  );
  const section = (title: string, flag: string, items: string[]) =>
    items.length > 0 ? [`${title} (${flag}= removes them):`, ...items.map((item) => `  ${item}`)] : [];
  return [
    ...section('Labels', '--config', labels),
    ...section('Ports', '--publish', ports),
    ...section('Mounts', '--mount', folders),
    ...section('Add-ons', '--addons', addons),
    ...(hostAccess === 'denied'
      ? []
      : [`Warning: host access is on, until you pass --allow-host-access=false. ${describeHostAccess(docker)}`]),
  ];
}
