// Warns about a cluster in which an add-on's pods can land on both hollow and other nodes, which exchange no traffic.

import type { Node } from '../../kubernetes/api/generated/types.ts';
import { nodes } from '../../kubernetes/client/resources.ts';
import type { RestClient } from '../../kubernetes/client/rest/rest-client.ts';

export const runtimeOf = ({ status }: Node) => status?.nodeInfo?.containerRuntimeVersion?.split(':')[0];

/** Resolves with '' if there is nothing to warn about, or the nodes cannot be listed. */
export async function mixedNodesWarning(client: RestClient): Promise<string> {
  const { items } = await client.list(nodes, '').catch(() => ({ items: [] }));
  const schedulable = items.filter(({ spec }) => !spec?.unschedulable);
  const hollow = schedulable.filter((node) => runtimeOf(node) === 'hollow').map(({ metadata }) => metadata.name);
  const has = (runtime: string) => schedulable.some((node) => runtimeOf(node) === runtime);
  if (hollow.length === 0 || !(has('crun') || has('docker'))) return '';
  const others = has('crun') ? 'Linux' : 'Docker';
  return `No traffic flows between hollow and ${others} nodes, so proxies may not reach their controllers or backends. To use only the ${others} nodes, run: kubectl drain --ignore-daemonsets ${hollow.join(' ')}`;
}
