// References in the editor: keeps warnings and selector lenses current as the files and the cluster change.

import { getAbortSignal } from 'svelte';
import { plainLines } from '../../../base/lib/encoding/text.ts';
import type { ManifestFile } from '../../../tools/manifests/manifest.ts';
import type { ObjectKey } from '../../../tools/manifests/object.ts';
import { objectKey } from '../../../tools/manifests/object.ts';
import { FileEntries } from '../../../tools/manifests/references/entries.ts';
import { readKustomizations } from '../../../tools/manifests/references/kustomizations.ts';
import { Resolver } from '../../../tools/manifests/references/resolver.ts';
import { allReferences } from '../../../tools/manifests/references/rules.ts';
import { type SelectorMatches, selectorMatchesIn } from '../../../tools/manifests/references/selector-matches.ts';
import { danglingReferences } from '../../../tools/manifests/references/warnings.ts';
import { keyOf } from '../../state/kube.ts';
import { pause } from '../../state/page-time.ts';
import type { Extension, Lens } from '../extensions/extension.ts';
import { ClusterWatch } from './cluster-watch.ts';
import { type Query, registerProviders } from './providers.ts';

const source = 'References';
/** The least time between updates for changes in the cluster, in ms. */
const updateInterval = 400;
const maxNamesInTooltip = 10;

export const referencesExtension: Extension = (host) => {
  const { connection, editorState, files, layout, namespaceFilter, selection } = host.features;
  let cluster: ClusterWatch | undefined;
  let onClusterChange: (() => void) | undefined;
  let highlightedId: string | undefined;

  function read(name: string) {
    const file = files.get(name);
    return file?.kind === 'text' ? plainLines(file.text) : undefined;
  }

  let cached: { key: string; entries: FileEntries } | undefined;
  function fileEntries(): FileEntries {
    // Typing in a manifest leaves the entries of all other files valid.
    const kustomizations = readKustomizations(files.names, read);
    const key = JSON.stringify([editorState.namespace, kustomizations.inputs]);
    if (cached?.key !== key) cached = { key, entries: new FileEntries(editorState.namespace, kustomizations) };
    return cached.entries;
  }

  function resolverWith(file: ManifestFile, entries = fileEntries()): Resolver {
    const others = host.project.filter(({ name }) => name !== file.name);
    return new Resolver([file, ...others], entries, (kind) => cluster?.objectsOf(kind));
  }

  const query: Query = async (file, run) => {
    const result = run(resolverWith(file));
    // The first run starts to load any kinds that the query needs.
    const hadToLoad = await cluster?.finishLoading();
    return hadToLoad ? run(resolverWith(file)) : result;
  };

  function inspect(key: ObjectKey) {
    selection.select({ type: 'object', ...key });
    layout.show('inspector');
  }

  function toggleHighlight({ id, objects }: SelectorMatches) {
    const wasOn = selection.highlightedPods && highlightedId === id;
    selection.select(undefined);
    if (wasOn) return;
    highlightedId = id;
    selection.highlightedPods = new Set(objects.map(keyOf));
    if (!objects.every(({ metadata }) => namespaceFilter.includes(metadata.namespace))) namespaceFilter.choose('*');
    layout.showView(layout.view === 'objects' ? 'objects' : 'cluster');
  }

  function inspectNext({ objects }: SelectorMatches) {
    const keys = objects.map(objectKey);
    const index = keys.findIndex(({ kind, namespace, name }) => selection.isSelected(kind, namespace, name));
    inspect(keys[(index + 1) % keys.length]!);
  }

  function lensOf(found: SelectorMatches): Lens {
    const { line, title, kind, objects } = found;
    if (objects.length === 0) return { line, title };
    const names = objects.slice(0, maxNamesInTooltip).map(({ metadata }) => metadata.name);
    const [action, run] = kind === 'Pod' ? ['Highlight', toggleHighlight] : ['Inspect', inspectNext];
    const tooltip = `${action} ${names.join(', ')}${objects.length > names.length ? ', …' : ''}`;
    return { line, title, tooltip, run: () => run(found) };
  }

  function* update(file: ManifestFile): Generator<void> {
    const entries = fileEntries();
    // Fills the caches in steps. The resolver would fill them all at once.
    for (const each of host.project)
      for (const { object } of entries.of(each)) {
        allReferences(object);
        yield;
      }
    const resolver = resolverWith(file, entries);
    const selectors = yield* selectorMatchesIn(resolver, file);
    host.setLenses(source, file, selectors.map(lensOf));
    const objects = selectors.find(({ id }) => id === highlightedId)?.objects;
    if (selection.highlightedPods)
      selection.highlightedPods = objects?.length ? new Set(objects.map(keyOf)) : undefined;
    host.setDiagnostics(source, file, yield* danglingReferences(resolver, file));
  }

  /** A change in the cluster does not abort an update, or a long file would never finish during a rollout. */
  async function keepUpdated(file: ManifestFile, signal: AbortSignal) {
    while (!signal.aborted) {
      const changed = new Promise<void>((resolve) => {
        onClusterChange = resolve;
      });
      await host.scheduler.run(update(file), signal);
      await changed;
      await pause(updateInterval);
    }
  }

  $effect(() => {
    void connection.cluster;
    cluster = new ClusterWatch(host.features, () => onClusterChange?.());
    return () => {
      cluster?.close();
      cluster = undefined;
      selection.highlightedPods = undefined;
    };
  });
  const namespace = $derived(editorState.namespace);
  $effect(() => {
    void [host.project, namespace, connection.cluster];
    if (host.open) void keepUpdated(host.open, getAbortSignal());
    else selection.highlightedPods = undefined;
  });

  return registerProviders(host, query, inspect);
};
