// Watches the custom resources that the cluster view shows. Loaded once an add-on that has any is installed.

import type { KubeObject } from '../state/kube.ts';
import { LiveList } from '../state/live-list.svelte.ts';
import type { Workspace } from '../state/workspace.svelte.ts';
import { type AddonKind, addonChip, addonKinds } from './addon-chips.ts';
import type { Chip } from './resource-groups.ts';

export interface AddonObjects {
  /** The chips that belong in the resource group with this title. */
  chips(group: string, pods: readonly KubeObject[]): Chip[];
  stop(): void;
}

function watchKind(page: Workspace, { apiGroup, resource, kind, systemNamespace }: AddonKind): () => KubeObject[] {
  const list = new LiveList(`/apis/${apiGroup}/v1/${resource}`, `${apiGroup}/v1`, kind);
  const installed = $derived(page.namespaces.now.has(systemNamespace));
  $effect(() => {
    const { cluster } = page;
    if (!cluster || !installed) return;
    list.open((path, init) => cluster.fetch(path, init));
    return () => list.close();
  });
  $effect(() => {
    const { past } = page;
    const show = (items: typeof list.past) => {
      if (page.past === past) list.past = items;
    };
    if (past && installed)
      list.read(past.fetch).then(
        ({ items }) => show(items),
        () => show(new Map()),
      );
    else show(undefined);
  });
  return () => (installed ? list.all.filter(({ metadata }) => page.inNamespace(metadata.namespace)) : []);
}

export function watchAddonObjects(page: Workspace): AddonObjects {
  let watched: { kind: AddonKind; objects: () => KubeObject[] }[] = [];
  const stop = $effect.root(() => {
    watched = addonKinds.map((kind) => ({ kind, objects: watchKind(page, kind) }));
  });
  return {
    stop,
    chips: (group, pods) =>
      watched.flatMap(({ kind, objects }) =>
        kind.group === group ? objects().map((object) => addonChip(kind, object, pods)) : [],
      ),
  };
}
