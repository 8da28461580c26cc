// Resolves references against a snapshot of the files and the cluster.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { type Selector, selectorMatches } from '../../../kubernetes/api/selection/labels.ts';
import type { ManifestFile } from '../manifest.ts';
import type { KubeObject } from '../object.ts';
import { labelMapsAt, type Reference } from '../rules/reference.ts';
import { clusterEntries, type Entry, type FileEntries, type FileEntry } from './entries.ts';
import { allReferences } from './rules.ts';

/** Undefined while the kind is not loaded, so that nothing of it is known to be missing. */
export type ClusterObjects = (kind: string) => readonly KubeObject[] | undefined;

export interface Usage {
  from: FileEntry;
  reference: Reference;
}

/** Further kinds in the cluster that have entries of a kind. */
const declaredBy = new Map([
  ['Pod', ['Deployment', 'StatefulSet', 'DaemonSet', 'CronJob']],
  ['StorageClass', ['PersistentVolume']],
]);

export function matches(selector: Selector, entry: Entry): boolean {
  if (entry.labels.some((labels) => selectorMatches(selector, labels))) return true;
  if (!entry.addedLabels) return false;
  // Ignore the requirements on labels that a controller adds later.
  const known = selector.filter(({ key }) => key in entry.labels[0]! || !entry.addedLabels?.test(key));
  return known.length < selector.length && entry.labels.some((labels) => selectorMatches(known, labels));
}

const labelIndexes = new WeakMap<Entry[], Map<string, Map<string | undefined, Entry[]>>>();

/** Entries that can have several values for the label are listed under undefined. */
function groupByLabel(entries: Entry[], key: string): Map<string | undefined, Entry[]> {
  return Map.groupBy(entries, ({ labels, addedLabels }) => {
    if (labels.length > 1 || addedLabels?.test(key)) return undefined;
    return labels[0]?.[key] ?? '';
  });
}

/** Looks up one label in an index first, because a large file has hundreds of both selectors and pods. */
export function matching(selector: Selector, entries: Entry[]): Entry[] {
  const { key, values } = selector.find(({ operator }) => operator === '=') ?? {};
  if (!key || !values) return entries.filter((entry) => matches(selector, entry));

  const indexesByKey = getOrInsert(labelIndexes, entries, () => new Map());
  const index = getOrInsert(indexesByKey, key, () => groupByLabel(entries, key));
  const withValue = index.get(values[0]) ?? [];
  const ambiguous = index.get(undefined) ?? [];
  return [...withValue, ...ambiguous].filter((entry) => matches(selector, entry));
}

export class Resolver {
  readonly files: readonly ManifestFile[];
  readonly #entries: FileEntries;
  readonly #cluster: ClusterObjects;
  readonly #inFiles: Map<string, Entry[]>;
  readonly #loaded = new Map<string, boolean>();
  readonly #byKind = new Map<string, Entry[]>();
  readonly #byScope = new Map<string, Entry[]>();

  constructor(files: readonly ManifestFile[], entries: FileEntries, cluster: ClusterObjects) {
    this.files = files;
    this.#entries = entries;
    this.#cluster = cluster;
    const declared = files.flatMap((file) => entries.of(file));
    this.#inFiles = Map.groupBy([...declared, ...entries.generated], ({ kind }) => kind);
  }

  usagesIn(file: ManifestFile): Usage[] {
    return this.#entries
      .of(file)
      .filter(({ content, object }) => content?.value === object)
      .flatMap((from) => allReferences(from.object).map((reference) => ({ from, reference })));
  }

  kindsIn(file: ManifestFile): Set<string> {
    return new Set(this.#entries.of(file).map(({ kind }) => kind));
  }

  /** Whether the cluster's objects of a kind are known. */
  isLoaded(kind: string): boolean {
    return getOrInsert(this.#loaded, kind, () => this.#cluster(kind) !== undefined);
  }

  /** The entries of a kind, in all namespaces. */
  ofKind(kind: string): Entry[] {
    return getOrInsert(this.#byKind, kind, () => {
      const inFiles = this.#inFiles.get(kind) ?? [];
      const declaringKinds = [kind, ...(declaredBy.get(kind) ?? [])];
      const objects = declaringKinds.flatMap((each) => this.#cluster(each) ?? []);
      const inCluster = objects.flatMap(clusterEntries).filter((entry) => entry.kind === kind);
      return [...inFiles, ...inCluster];
    });
  }

  /** Everything of the right kind in the namespaces that a reference reaches. */
  inScope(usage: Usage): Entry[] {
    const { kind } = usage.reference;
    const scope = this.namespacesOf(usage);
    if (!scope) return this.ofKind(kind);
    // An entry without a namespace is in every scope.
    const isReached = (namespace: string) => !namespace || scope.includes(namespace);
    return getOrInsert(this.#byScope, `${kind} ${scope}`, () =>
      this.ofKind(kind).filter(({ namespaces }) => namespaces.some(isReached)),
    );
  }

  /** The namespaces that a reference reaches. Undefined if it reaches all of them. */
  namespacesOf({ from, reference }: Usage): string[] | undefined {
    if (reference.by === 'selector' && reference.namespaceSelector) {
      const selector = reference.namespaceSelector;
      if (selector.length === 0) return undefined;
      const selected = this.ofKind('Namespace').filter((each) => matches(selector, each));
      return selected.flatMap(({ names }) => names);
    }
    if (reference.namespace === undefined) return from.namespaces;
    return reference.namespace ? [reference.namespace] : undefined;
  }

  /** What the reference could refer to, with another name or other labels. */
  candidates(usage: Usage): Entry[] {
    const { from, reference } = usage;
    if (reference.by === 'part' && !reference.where) return [from];
    const all = this.inScope(usage);
    if (reference.by !== 'selector') return all;
    if (reference.own) return all.filter(({ source }) => source === from.source);
    if (!reference.service) return all;

    const selectors: Selector[] = [];
    for (const { content } of this.targets({ from, reference: reference.service })) {
      if (!content) continue;
      for (const { selector = [] } of labelMapsAt(content, 'spec.selector', 'Pod')) selectors.push(selector);
    }
    if (selectors.length === 0) return all;
    return all.filter((pod) => selectors.some((selector) => matches(selector, pod)));
  }

  targets(usage: Usage): Entry[] {
    const { reference } = usage;
    const all = this.candidates(usage);
    if (reference.by === 'name') return reference.name ? all.filter(({ names }) => names.includes(reference.name)) : [];
    if (reference.by === 'selector') return reference.selector ? matching(reference.selector, all) : [];
    return all.filter(({ content }) => content && (reference.where?.(content) ?? true));
  }

  /**
   * The targets that can supply a key or a port. Those in the same file are applied with it, so they replace the rest.
   */
  suppliers(usage: Usage): Entry[] {
    const targets = this.targets(usage);
    const local = targets.filter(({ source }) => source?.file === usage.from.source.file);
    const hasPatch = targets.some(({ source }) => source?.isPatch);
    return local.length > 0 && !hasPatch ? local : targets;
  }
}
