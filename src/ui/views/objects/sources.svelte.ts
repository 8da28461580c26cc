// The graph's input: the page's lists, and a watch of each custom resource kind for as long as the view is mounted.

import { untrack } from 'svelte';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type { CustomResourceDefinition } from '../../../kubernetes/api/generated/types.ts';
import type { Past } from '../../state/connection.svelte.ts';
import type { Features } from '../../state/features.ts';
import type { KubeObject } from '../../state/kube.ts';
import { LiveList } from '../../state/live-list.svelte.ts';
import type { Objects } from './types.ts';

const maxCustomKinds = 100;

type Lists = ReadonlyMap<string, LiveList<KubeObject>>;

export interface Sources {
  readonly objects: Objects;
  /** The kinds that cannot be shown, each with the reason. */
  readonly failures: string[];
}

/** Call while a component initializes. */
export function watchObjects(page: Pick<Features, 'connection' | 'lists'>): Sources {
  const definitions = new LiveList<CustomResourceDefinition>(
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    'apiextensions.k8s.io/v1',
    'CustomResourceDefinition',
  );
  const builtIn = Object.entries({
    Deployment: page.lists.deployments,
    ReplicaSet: page.lists.replicaSets,
    Pod: page.lists.pods,
    Service: page.lists.services,
    EndpointSlice: page.lists.endpointSlices,
    ...page.lists.secondary,
  });
  let custom = $state.raw<Lists>(new Map());
  let rewound = $state.raw<Objects>(new Map());

  $effect(() => {
    const { cluster } = page.connection;
    if (!cluster) return;
    const fetch: Past['fetch'] = (path, init) => cluster.fetch(path, init);
    let byPath: Lists = new Map();
    const unsubscribe = definitions.subscribe(() => {
      const paths = new Map<string, LiveList<KubeObject>>();
      const kinds = new Map<string, LiveList<KubeObject>>();
      for (const { spec, status } of definitions.allNow.slice(0, maxCustomKinds)) {
        // The storage version needs no conversion webhook.
        const version =
          spec.versions.find(({ served, storage }) => served && storage) ?? spec.versions.find(({ served }) => served);
        if (!version || !status?.conditions?.some((each) => each.type === 'Established' && each.status === 'True'))
          continue;
        const apiVersion = `${spec.group}/${version.name}`;
        const { kind, plural } = spec.names;
        const path = `/apis/${apiVersion}/${plural}`;
        const list = byPath.get(path) ?? new LiveList(path, apiVersion, kind);
        if (!byPath.has(path)) list.open(fetch);
        paths.set(path, list);
        kinds.set(qualifiedKind({ apiVersion, kind }), list);
      }
      for (const [path, list] of byPath) if (!paths.has(path)) list.close();
      byPath = paths;
      custom = kinds;
    });
    untrack(() => definitions.open(fetch));
    return () => {
      unsubscribe();
      for (const list of [definitions, ...byPath.values()]) list.close();
    };
  });

  const revision = $derived(page.connection.past?.revision);
  $effect(() => {
    const past = revision === undefined ? undefined : untrack(() => page.connection.past);
    if (!past) {
      rewound = new Map();
      return;
    }
    const abort = new AbortController();
    const reads = [...custom].map(async ([kind, list]) => {
      const { items } = await list.read(past.fetch, abort.signal);
      return [kind, [...items.values()]] as const;
    });
    void Promise.allSettled(reads).then((results) => {
      if (!abort.signal.aborted)
        rewound = new Map(results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : [])));
    });
    return () => abort.abort();
  });

  const objects = $derived.by(() => {
    const loaded = new Map(revision === undefined ? [] : rewound);
    for (const [kind, list] of revision === undefined ? [...builtIn, ...custom] : builtIn)
      if (list.loaded) loaded.set(kind, [...list.items.values()]);
    return loaded;
  });
  const failures = $derived([
    ...[...builtIn, ...custom, ['CustomResourceDefinition', definitions] as const].flatMap(
      ([kind, { loaded, error }]) => (!loaded && error ? `${kind}: ${error}` : []),
    ),
    ...definitions.allNow
      .slice(maxCustomKinds)
      .map(({ spec }) => `${spec.names.kind}: only ${maxCustomKinds} custom resource kinds are watched`),
  ]);
  return {
    get objects() {
      return objects;
    },
    get failures() {
      return failures;
    },
  };
}
