// The host names that add-ons serve. The terminal and the preview resolve them as if DNS records existed.

import { loadModule } from '../../../base/env/load-module.ts';
import type { ObjectMeta, Service } from '../../../kubernetes/api/generated/types.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import { hostPublishers } from '../../addons/registry.ts';

export interface PublishedHost {
  /** May start with "*.", which matches one or more labels. */
  hostname: string;
  /** The object that declares the name, and the preview's label for what serves it. */
  source: { kind: string; namespace: string; name: string; via: string };
  /** Undefined while nothing serves the name. */
  listener: { address: string; port: number; scheme: string } | undefined;
}

/** Empty if the resource does not exist. */
export type List = <T>(path: string) => Promise<T[]>;

export const listerOf =
  (io: Pick<KubectlIo, 'fetch'>): List =>
  async (path) => {
    const response = await io.fetch(path, { headers: { accept: 'application/json' } });
    return response.ok ? ((await response.json()).items ?? []) : [];
  };

export const matchesHostname = (pattern: string, name: string): boolean =>
  pattern === name || (pattern.startsWith('*.') && name.endsWith(pattern.slice(1)));

export function sourceOf(kind: string, { metadata }: { metadata: ObjectMeta }, via = 'Gateway') {
  return { kind, namespace: metadata.namespace ?? '', name: metadata.name, via };
}

export async function publishedHosts(list: List, services: readonly Service[]): Promise<PublishedHost[]> {
  const hosts = await Promise.all(
    hostPublishers.map(async ({ isProxy, listsUnserved, load }) => {
      const proxy = services.find(isProxy);
      if (!proxy && !listsUnserved) return [];
      const { listHosts } = await loadModule(load);
      return listHosts(list, services, proxy);
    }),
  );
  return hosts.flat();
}

/** Prefers an entry that is served, then one on this port, then the most specific name. */
export function findHost(hosts: readonly PublishedHost[], name: string, port: number): PublishedHost | undefined {
  const rank = ({ hostname, listener }: PublishedHost) => {
    const servedBonus = listener ? 2000 : 0;
    const portBonus = listener?.port === port ? 1000 : 0;
    const specificity = hostname.replace('*', '').length;
    return servedBonus + portBonus + specificity;
  };
  return hosts.filter(({ hostname }) => matchesHostname(hostname, name)).sort((a, b) => rank(b) - rank(a))[0];
}
