// Keeps the comparisons of some manifests current as they and the cluster change.

import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { messageOf } from '../../../base/lib/errors.ts';
import { collectionPathOf, type Resource } from '../../../tools/kubectl/rest/discovery.ts';
import type { Manifest } from '../../../tools/manifests/manifest.ts';
import { objectKey } from '../../../tools/manifests/object.ts';
import { dryRunApply } from '../../../tools/manifests/validation/dry-run.ts';
import { affectsAdmission } from '../../../tools/manifests/validation/prerequisites.ts';
import type { Features } from '../../state/features.ts';
import { type KubeObject, kinds } from '../../state/kube.ts';
import { LiveList } from '../../state/live-list.svelte.ts';
import { later } from '../../state/page-time.ts';
import { idOf } from '../../views/objects/types.ts';
import { backgroundFetch, withPageClock } from '../extensions/background-fetch.ts';
import { type Comparison, compare, needsRetry, versionOf } from './compare.ts';

const refreshMs = 500;
const retryMs = 3000;

export class Tracker {
  comparison = $state.raw<Comparison>();
  /** The object in the cluster, with its latest status. */
  live = $state.raw<KubeObject>();
  readonly stop: () => void;

  constructor(features: Features, object: Manifest['object'], initial?: Comparison) {
    const { connection, editorState, lists } = features;
    this.comparison = initial;
    this.live = initial?.live;
    this.stop = $effect.root(() => {
      let resource = $state.raw<Resource | undefined>(initial?.resource);
      let attempt = $state(0);
      const { name } = object.metadata;
      // Common kinds have a status even where no dry run is possible.
      const known = kinds[objectKey(object).kind];
      const namespace = $derived(
        (resource ?? known)?.namespaced ? object.metadata.namespace || editorState.namespace : '',
      );
      const path = $derived(
        resource ? collectionPathOf(resource, undefined) : known?.prefix && `${known.prefix}/${known.resource}`,
      );
      const shared = $derived(lists.all.find((each) => each.path === path));
      const own = $derived.by(() => {
        if (!path || shared) return undefined;
        const query = new URLSearchParams({ fieldSelector: `metadata.name=${name}` });
        return new LiveList(`${path}?${query}`, object.apiVersion, object.kind);
      });
      const list = $derived(shared ?? own);
      const live = $derived(
        list?.loaded ? list.now.get(namespace ? `${namespace}/${name}` : name) : this.comparison?.live,
      );
      const version = $derived(versionOf(live));
      const isBroken = $derived(list?.state === 'broken');

      $effect(() => {
        const watched = own;
        const { cluster } = connection;
        if (cluster) untrack(() => watched?.open(backgroundFetch(features)));
        return () => watched?.close();
      });

      $effect(() => {
        this.live = isBroken || this.comparison?.state === 'not applied' ? undefined : live;
      });

      $effect(() => {
        // The dry run is repeated when any of these changes.
        void [version, isBroken, attempt, connection.cluster, connection.readOnly, lists.serving];
        const abort = new AbortController();
        let cancelRetry = () => {};
        let cancelRefresh: (() => void) | undefined;
        const unsubscribe = connection.cluster?.trace.subscribe((events) => {
          if (events.some(({ gate, subject }) => gate === 'committed' && subject && affectsAdmission(subject, object)))
            cancelRefresh ??= later(refreshMs, () => attempt++);
        });
        void dryRunApply(withPageClock(backgroundFetch(features)), object, editorState.namespace, abort.signal)
          .then(compare, (error): Comparison => ({ state: 'not compared', error: messageOf(error) }))
          .then((comparison) => {
            if (abort.signal.aborted) return;
            this.comparison = comparison;
            if (!comparison.error) resource = comparison.resource;
            const canDryRun = !connection.cluster?.real && !connection.readOnly;
            if (canDryRun && needsRetry(comparison, version)) cancelRetry = later(retryMs, () => attempt++);
          });
        return () => {
          abort.abort();
          cancelRetry();
          cancelRefresh?.();
          unsubscribe?.();
        };
      });
    });
  }
}

/** Call in an effect root. An edited manifest keeps its last comparison until the next arrives, so nothing flickers. */
export function trackManifests(features: Features, wanted: () => Manifest['object'][]): ReadonlyMap<object, Tracker> {
  const trackers = new SvelteMap<Manifest['object'], Tracker>();
  function update(objects: Manifest['object'][]) {
    const previous = new Map<string, Comparison | undefined>();
    for (const [object, tracker] of trackers) {
      if (objects.includes(object)) continue;
      previous.set(idOf(objectKey(object)), tracker.comparison);
      tracker.stop();
      trackers.delete(object);
    }
    for (const object of objects)
      if (!trackers.has(object))
        trackers.set(object, new Tracker(features, object, previous.get(idOf(objectKey(object)))));
  }
  $effect(() => {
    const objects = wanted();
    untrack(() => update(objects));
  });
  $effect(() => () => update([]));
  return trackers;
}
