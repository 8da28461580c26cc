// Watches the custom resources that the cluster view shows. Loaded once an add-on that has any is installed.

import { type AddonKind, addonChip } from '../../addons/addon-chips.ts';
import { uiAddons } from '../../addons/registry.ts';
import type { Chip } from '../../common/chip.ts';
import type { Features } from '../../state/features.ts';
import type { KubeObject } from '../../state/kube.ts';
import { LiveList } from '../../state/live-list.svelte.ts';

type Dependencies = Pick<Features, 'connection' | 'lists' | 'namespaceFilter'>;

export interface AddonObjects {
  /** The chips that belong in the resource group with this title. */
  chips(group: string, pods: readonly KubeObject[]): Chip[];
  stop(): void;
}

function watchKind(page: Dependencies, { apiGroup, resource, kind, systemNamespace }: AddonKind): () => KubeObject[] {
  const list = new LiveList(`/apis/${apiGroup}/v1/${resource}`, `${apiGroup}/v1`, kind);
  const installed = $derived(page.lists.namespaces.now.has(systemNamespace));
  $effect(() => {
    const { cluster } = page.connection;
    if (!cluster || !installed) return;
    list.open((path, init) => cluster.fetch(path, init));
    return () => list.close();
  });
  $effect(() => {
    const { past } = page.connection;
    const show = (items: typeof list.past) => {
      if (page.connection.past === past) list.past = items;
    };
    if (past && installed)
      list.read(past.fetch).then(
        ({ items }) => show(items),
        () => show(new Map()),
      );
    else show(undefined);
  });
  return () => (installed ? list.all.filter(({ metadata }) => page.namespaceFilter.includes(metadata.namespace)) : []);
}

export async function watchAddonObjects(page: Dependencies): Promise<AddonObjects> {
  const kinds = await Promise.all(uiAddons.map(async ({ chips }) => (await chips?.())?.kinds ?? []));
  let watched: { kind: AddonKind; objects: () => KubeObject[] }[] = [];
  const stop = $effect.root(() => {
    watched = kinds.flat().map((kind) => ({ kind, objects: watchKind(page, kind) }));
  });
  return {
    stop,
    chips: (group, pods) =>
      watched.flatMap(({ kind, objects }) =>
        kind.group === group ? objects().map((object) => addonChip(kind, object, pods)) : [],
      ),
  };
}
