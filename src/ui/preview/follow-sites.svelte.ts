// Keeps the list of what the preview can open: published container ports, Services, Ingresses and the hosts of proxies.

import { untrack } from 'svelte';
import type { Ingress } from '../../kubernetes/api/generated/types.ts';
import type { PublishedHost } from '../../shell/commands/curl/published-hosts.ts';
import type { Features } from '../state/features.ts';
import { later } from '../state/page-time.ts';
import { containerPortsOf, containerSite, isProxyService, type Site, sitesOf } from './sites.ts';

type Dependencies = Pick<Features, 'commands' | 'connection' | 'lists' | 'namespaceFilter'>;

const hostsPollMs = 3000;
const portsPollMs = 1000;

/** Call it while a component initializes. It polls only while `isVisible` holds. */
export function followSites(page: Dependencies, isVisible: () => boolean): () => Site[] {
  const { commands, connection, lists, namespaceFilter } = page;
  let published = $state.raw<PublishedHost[]>([]);
  let containerPorts = $state.raw<number[]>([]);

  const hasProxies = $derived(lists.services.allNow.some(isProxyService));
  const hosts = $derived(
    hasProxies ? published.filter(({ source }) => namespaceFilter.includes(source.namespace)) : [],
  );
  const isListed = ({ metadata }: { metadata: { namespace?: string; name: string } }) =>
    namespaceFilter.includes(metadata.namespace) && metadata.name !== 'kubernetes';
  const sites = $derived([
    ...containerPorts.map(containerSite),
    ...sitesOf(
      lists.services.allNow.filter(isListed),
      (lists.secondary['Ingress']?.allNow ?? []).filter(isListed) as Ingress[],
      hosts,
    ),
  ]);

  // Polled, because these resources come and go with their add-ons.
  $effect(() => {
    if (!isVisible() || !hasProxies) return;
    let stop = () => {};
    let isOver = false;
    const refresh = async () => {
      const latest = await import('../../shell/commands/curl/published-hosts.ts')
        .then(({ listerOf, publishedHosts }) => publishedHosts(listerOf(commands.terminalIo()), lists.services.allNow))
        .catch(() => published);
      if (isOver) return;
      if (JSON.stringify(latest) !== JSON.stringify(published)) published = latest;
      stop = later(hostsPollMs, () => void refresh());
    };
    void refresh();
    return () => {
      isOver = true;
      stop();
    };
  });

  // Polled, because the terminal's ports are not reactive.
  $effect(() => {
    if (!isVisible() || !connection.cluster) return;
    let stop = () => {};
    const refresh = () => {
      const ports = [...(commands.terminalIo().ports ?? [])];
      const latest = containerPortsOf(ports);
      if (`${latest}` !== `${containerPorts}`) containerPorts = latest;
      stop = later(portsPollMs, refresh);
    };
    untrack(refresh);
    return () => stop();
  });

  return () => sites;
}
