// The key browser's state: the member that is read, its keys at the displayed revision, and the selected key's history.

import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { messageOf } from '../../../base/lib/errors.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { etcdApi, utf8ToBytes } from '../../../cluster/etcd-api.ts';
import type { Features } from '../../state/features.ts';
import type { ObjectKey } from '../../state/kube.ts';
import { objectPath } from '../../state/object-path.ts';
import { currentStep } from '../../state/trace/current-step.ts';
import { type KeyHistory, readHistory } from './history.ts';
import { byKey, findEntry, type KeyEntry, Keyspace, type KeyspaceSnapshot } from './keyspace.ts';
import { keyOfObject } from './registry-keys.ts';
import { poll, withTimeout } from './requests.ts';
import { expansionFor } from './tree.ts';

type Dependencies = Pick<Features, 'connection' | 'faults' | 'namespaceFilter' | 'selection' | 'stepping' | 'timeline'>;

const pollIntervalMs = 500;
const readTimeoutMs = 20_000;

/** Create it while a component initializes: it polls until that component is destroyed. */
export class KeyBrowser {
  tab = $state<'keys' | 'leases'>('keys');
  search = $state('');
  chosenMember = $state<string>();
  key = $state<string>();
  /** The mod revision of the selected version. Undefined follows the newest. */
  pinnedRevision = $state<number>();
  /** The revision at which the history page starts. Undefined follows the newest. */
  historyFrom = $state<number>();
  snapshot = $state.raw<KeyspaceSnapshot>();
  history = $state.raw<KeyHistory>();
  error = $state('');
  readonly expansion = new SvelteMap([['/registry/', 0]]);
  readonly #page: Dependencies;
  #historyInputs = '';
  #needsExpanding = false;

  readonly members = $derived.by(() => this.#page.connection.processesNow.filter(({ role }) => role === 'etcd'));
  readonly member = $derived.by(() => {
    const { faults } = this.#page;
    const running = this.members.filter(({ state }) => state === 'running');
    const healthy = running.find(({ name }) => !faults.away.has(name) && !faults.troubles.has(name));
    return this.chosenMember ?? (healthy ?? running[0])?.name ?? 'etcd-1';
  });
  readonly keyspace = $derived.by(() => new Keyspace(etcdApi(this.#page.connection.cluster ?? {}, this.member)));
  readonly allEntries = $derived(this.snapshot?.entries ?? []);
  readonly isSearching = $derived(this.search.trim() !== '');
  /** The keys that pass the namespace filter and the search. A search includes deleted keys. */
  readonly entries = $derived.by(() => {
    const words = utf8ToBytes(this.search.trim()).split(' ');
    const selected = this.key;
    const shown = new Map<string | undefined, boolean>([[undefined, true]]);
    const inNamespace = ({ key, namespace }: KeyEntry) => {
      if (!shown.has(namespace)) shown.set(namespace, this.#page.namespaceFilter.includes(namespace));
      return shown.get(namespace) || key === selected;
    };
    if (!this.isSearching || !this.snapshot) return this.allEntries.filter(inNamespace);
    return [...this.allEntries, ...this.keyspace.deletedKeys(this.snapshot)]
      .filter((entry) => words.every((word) => entry.key.includes(word)) && inNamespace(entry))
      .sort(byKey);
  });
  readonly version = $derived(
    this.history?.versions.find(({ modRevision }) => modRevision === this.pinnedRevision) ?? this.history?.versions[0],
  );

  constructor(page: Dependencies) {
    this.#page = page;
    $effect(() => {
      const { keyspace } = this;
      let isActive = true;
      const poller = poll(pollIntervalMs, () => this.#refresh(keyspace, () => isActive));
      this.snapshot = undefined;
      this.#historyInputs = '';
      $effect(() => {
        void [this.key, this.historyFrom, page.connection.past, page.stepping.conductor.steps];
        void untrack(poller.now);
      });
      return () => {
        isActive = false;
        poller.stop();
        keyspace.close();
      };
    });
    // Dragging the rewind slider keeps the selected key, to show how it changed.
    const event = $derived.by(() => {
      const step = currentStep(page);
      return step.source === 'rewound' ? undefined : step.event;
    });
    $effect(() => {
      if (!event?.subject?.name) return;
      const { name, namespace, resourceVersion } = event.subject;
      const revision = event.gate === 'committed' ? Number(resourceVersion) : undefined;
      return this.#selectObject({ kind: qualifiedKind(event.subject), namespace, name }, revision);
    });
    $effect(() => {
      const selection = page.selection.current;
      if (selection?.type === 'object') return this.#selectObject(selection);
      if (selection?.name.startsWith('etcd-')) this.chosenMember = selection.name;
    });
  }

  select(key: string | undefined, revision?: number): void {
    if (key !== this.key) this.history = undefined;
    this.tab = 'keys';
    this.key = key;
    this.pinnedRevision = revision;
    this.historyFrom = undefined;
    this.#needsExpanding = true;
  }

  /** Returns a function that cancels the lookup. */
  #selectObject(object: ObjectKey, revision?: number): () => void {
    let isCurrent = true;
    untrack(() => keyOfObject(object, (each) => objectPath(this.#page.connection, each))).then(
      (key) => {
        if (isCurrent && key) this.select(key, revision);
      },
      () => {}, // Without discovery, the key of a custom resource is unknown.
    );
    return () => {
      isCurrent = false;
    };
  }

  async #refresh(keyspace: Keyspace, isActive: () => boolean): Promise<void> {
    try {
      await withTimeout(readTimeoutMs, 'it does not respond', async (signal) => {
        const snapshot = await keyspace.read(this.#page.connection.past?.revision, signal);
        if (!isActive()) return;
        const { key } = this;
        const revision = Math.max(snapshot.compactRevision, Math.min(this.historyFrom ?? Infinity, snapshot.revision));
        const newest = key && [findEntry(snapshot.entries, key)?.modRevision, keyspace.deletionOf(key, revision)];
        const inputs = JSON.stringify([key, newest, this.historyFrom, snapshot.compactRevision]);
        const isStale = key && (!this.history || inputs !== this.#historyInputs);
        const history = isStale ? await readHistory(keyspace, key, { ...snapshot, revision }, signal) : this.history;
        if (!isActive() || key !== this.key) return;
        this.#historyInputs = inputs;
        this.#show(snapshot, history);
      });
    } catch (error) {
      if (isActive()) this.error = messageOf(error);
    }
  }

  #show(snapshot: KeyspaceSnapshot, history: KeyHistory | undefined): void {
    const fields = Object.keys(snapshot) as (keyof KeyspaceSnapshot)[];
    if (fields.some((field) => snapshot[field] !== this.snapshot?.[field])) this.snapshot = snapshot;
    this.history = history;
    this.error = '';
    // Turn to the page of a selected version that newer ones have displaced.
    if (this.pinnedRevision && this.pinnedRevision <= (history?.older?.modRevision ?? 0))
      this.historyFrom = this.pinnedRevision;
    if (!this.#needsExpanding || !this.key || this.isSearching) return;
    this.#needsExpanding = false;
    for (const [prefix, page] of expansionFor(this.entries, this.key)) this.expansion.set(prefix, page);
  }
}
