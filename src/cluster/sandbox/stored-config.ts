// The cluster configuration stored in this browser, if it is not the default.

import { type ClusterConfig, defaultClusterConfig, type ExternalEtcd, withoutExternalHosts } from '../config/config.ts';

export const configKey = 'drydock/config';

/** `read` returns a page setting by key. An invalid value is ignored, so that the page still starts. */
export function storedConfig(read: (key: string) => string | null): ClusterConfig {
  try {
    const stored = JSON.parse(read(configKey) ?? 'null') as ClusterConfig | null;
    if (stored?.kind !== 'Cluster') return defaultClusterConfig;
    // A file must choose neither the name, which selects the disks, nor anything that is reached through the local server.
    return { ...withoutExternalHosts(stored), name: defaultClusterConfig.name };
  } catch {
    return defaultClusterConfig;
  }
}

/** The storage key of the external etcd's settings. */
export const externalEtcdKey = 'drydock/etcd';

/** The external etcd part of the configuration, if any. */
export function storedExternalEtcd(read: (key: string) => string | null): { etcd?: ExternalEtcd } {
  const stored = read(externalEtcdKey);
  return stored === null ? {} : { etcd: JSON.parse(stored) };
}

/** Stores the sockets of the sandbox's Docker hosts. */
export const dockerHostsKey = 'drydock/docker';

export const seedKey = 'drydock/seed';

export interface StoredSeed {
  seed: number;
  /** The cluster has been started with it. */
  used?: boolean;
}

/** Ignores an invalid seed, which may come from an imported file. */
export function storedSeed(read: (key: string) => string | null): StoredSeed | undefined {
  try {
    const stored = JSON.parse(read(seedKey) ?? '');
    const isUint32 = stored.seed === stored.seed >>> 0;
    return isUint32 ? stored : undefined;
  } catch {
    return undefined;
  }
}
