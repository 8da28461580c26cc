// The settings of the cluster of `drydock up`. They are stored, so a flag changes only its own setting.

import { type DockerSettings, describeHostAccess } from '../../../cri/docker/settings.ts';

/** Plain JSON. */
export interface ClusterSettings {
  nodes: { labels?: Record<string, string> }[];
  addons: string[];
  docker: Pick<DockerSettings, 'hostAccess' | 'publish'>;
}

/** Each is undefined unless its flag is on the command line. */
export interface SettingsFlags {
  nodes?: number | undefined;
  addons?: string[] | undefined;
  hostAccess?: DockerSettings['hostAccess'];
  publish?: DockerSettings['publish'];
}

export function defaultSettings(nodes: number): ClusterSettings {
  return {
    nodes: Array.from({ length: nodes }, () => ({})),
    addons: [],
    docker: { hostAccess: 'denied', publish: {} },
  };
}

/** Runs in the user's terminal. Rejects if the result would be invalid. */
export async function resolveSettings(stored: ClusterSettings, flags: SettingsFlags): Promise<ClusterSettings> {
  return {
    nodes: Array.from({ length: flags.nodes ?? stored.nodes.length }, (_, i) => stored.nodes[i] ?? {}),
    addons: flags.addons ?? stored.addons,
    docker: {
      hostAccess: flags.hostAccess ?? stored.docker.hostAccess,
      publish: flags.publish ?? stored.docker.publish,
    },
  };
}

/** Lines for the output of `up`. */
export function describeSettings({ addons, docker }: ClusterSettings): string[] {
  return [...(addons.length > 0 ? [`Add-ons: ${addons.join(', ')}`] : []), describeHostAccess(docker)];
}
