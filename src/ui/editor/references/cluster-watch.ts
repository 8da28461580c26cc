// The cluster's objects by kind. A kind that the page does not already watch is watched from its first use.

import { splitKind } from '../../../base/lib/qualified-kind.ts';
import { collectionPath } from '../../../kubernetes/api/paths.ts';
import { groupVersion, resources } from '../../../kubernetes/api/resources.ts';
import { customKindPath } from '../../../kubernetes/client/discovery/custom-kinds.ts';
import type { KubeObject } from '../../../tools/manifests/object.ts';
import type { Features } from '../../state/features.ts';
import { LiveList } from '../../state/live-list.svelte.ts';
import { pageNow, pause } from '../../state/page-time.ts';
import { backgroundFetch } from '../extensions/background-fetch.ts';

/** In ms. */
const discoveryInterval = 5000;
const loadTimeout = 1000;

type List = Pick<LiveList<KubeObject>, 'now' | 'loaded' | 'subscribe'>;

export class ClusterWatch {
  readonly #features: Features;
  readonly #onChange: () => void;
  readonly #lists = new Map<string, List>();
  readonly #discoveredAt = new Map<string, number>();
  readonly #notServed = new Set<string>();
  readonly #loading = new Set<Promise<unknown>>();
  readonly #cleanups: (() => void)[] = [];
  #isClosed = false;

  constructor(features: Features, onChange: () => void) {
    this.#features = features;
    this.#onChange = onChange;
  }

  /** Undefined while the kind is loading, or if it cannot be listed. */
  objectsOf(kind: string): KubeObject[] | undefined {
    if (!this.#lists.has(kind)) this.#start(kind);
    const list = this.#lists.get(kind);
    if (list?.loaded) return [...list.now.values()];
    return this.#notServed.has(kind) ? [] : undefined;
  }

  /** Resolves to false at once if nothing is loading. */
  async finishLoading(): Promise<boolean> {
    return (await Promise.all(this.#loading)).length > 0;
  }

  close(): void {
    this.#isClosed = true;
    for (const cleanup of this.#cleanups) cleanup();
  }

  #start(kind: string): void {
    const resource = resources.find((each) => each.kind === kind);
    const shared = resource && this.#features.lists.ofKind(kind);
    if (shared) this.#add(kind, shared);
    else if (resource) this.#track(this.#watch(kind, collectionPath(resource), groupVersion(resource)));
    else if (kind.includes('.') && this.#isDiscoveryDue(kind)) this.#track(this.#discover(kind));
  }

  #isDiscoveryDue(kind: string): boolean {
    const lastAttempt = this.#discoveredAt.get(kind) ?? -Infinity;
    return pageNow() - lastAttempt > discoveryInterval;
  }

  #track(load: Promise<void>): void {
    // After a failure, the kind stays unknown until the next attempt.
    const settled: Promise<unknown> = Promise.race([load.catch(() => {}), pause(loadTimeout)]).then(() =>
      this.#loading.delete(settled),
    );
    this.#loading.add(settled);
  }

  #add(kind: string, list: List): void {
    this.#lists.set(kind, list);
    this.#cleanups.push(list.subscribe(this.#onChange));
  }

  async #watch(kind: string, path: string, apiVersion: string): Promise<void> {
    if (this.#isClosed || this.#lists.has(kind)) return;
    const list = new LiveList(path, apiVersion, splitKind(kind).kind);
    this.#add(kind, list);
    this.#cleanups.push(() => list.close());
    list.open(backgroundFetch(this.#features));
    await new Promise<void>((resolve) => list.subscribe(resolve));
  }

  async #discover(kind: string): Promise<void> {
    this.#discoveredAt.set(kind, pageNow());
    const path = await customKindPath(async (url) => {
      const response = await backgroundFetch(this.#features)(url);
      if (response.status === 404) return undefined;
      if (!response.ok) throw new Error(`discovery failed with status ${response.status}`);
      return response.json();
    }, kind);
    if (path) {
      // The path starts with /apis/GROUP/VERSION.
      const apiVersion = path.split('/').slice(2, 4).join('/');
      return this.#watch(kind, path, apiVersion);
    }
    if (this.#notServed.has(kind) || this.#isClosed) return;
    this.#notServed.add(kind);
    this.#onChange();
  }
}
