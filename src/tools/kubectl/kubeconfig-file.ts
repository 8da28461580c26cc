// The kubeconfig files of --kubeconfig and KUBECONFIG. The first file with an entry wins, and changes are written back
// to it. ~/.kube/config is the page's kubeconfig, unless that file exists.

import { CliError } from '../../base/command/errors.ts';
import type { Json } from '../../base/env/env.ts';
import { toYaml } from '../../base/lib/encoding/yaml.ts';
import type { KubectlFiles } from './io.ts';
import type { Kubeconfig, KubeconfigStore } from './kubeconfig.ts';
import { parseDocuments } from './resource/documents.ts';

type Fields = { [name: string]: Json };
/** In a file, an entry of each list has its settings under this key. */
const settingsKeys = { clusters: 'cluster', contexts: 'context', users: 'user' } as const;
type List = keyof typeof settingsKeys;
const listNames = Object.keys(settingsKeys) as List[];

const sorted = (fields: object): Fields =>
  Object.fromEntries(
    Object.entries(fields as Fields)
      .filter(([, value]) => value !== undefined)
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );

/** Converts a kubeconfig to its file format. `show` may transform each entry. */
export function kubeconfigAsFile(value: Kubeconfig, show: (list: List, settings: Fields) => Fields = (_, all) => all) {
  const entries = (list: List) =>
    value[list].length === 0
      ? null
      : value[list].map(({ name, ...settings }) => ({ [settingsKeys[list]]: show(list, sorted(settings)), name }));
  return {
    apiVersion: 'v1',
    clusters: entries('clusters'),
    contexts: entries('contexts'),
    'current-context': value.currentContext,
    kind: 'Config',
    users: entries('users'),
  };
}

function read(text: string, path: string): Kubeconfig {
  const file = (parseDocuments(text, path)[0] ?? {}) as Fields;
  if (typeof file !== 'object' || Array.isArray(file))
    throw new CliError(`error loading config file ${JSON.stringify(path)}: it is not a kubeconfig`);
  const entries = (list: List) =>
    ((file[list] ?? []) as Fields[]).map((each) => ({
      ...(each[settingsKeys[list]] as Fields),
      name: String(each['name']),
    }));
  const defaults = { cluster: '', user: '' };
  return {
    clusters: entries('clusters').map((each) => ({ server: '', ...each })),
    contexts: entries('contexts').map((each) => ({ ...defaults, ...each })),
    users: entries('users'),
    currentContext: String(file['current-context'] ?? ''),
  };
}

interface Source {
  /** Undefined for the page's kubeconfig. */
  path: string | undefined;
  value: Kubeconfig;
  /** `value` as JSON, at the time it was read. */
  original: string;
  exists: boolean;
}

async function readSource(path: string, files: KubectlFiles, pageStore: KubeconfigStore): Promise<Source> {
  const content = await files.read(path);
  if (content === undefined && path.endsWith('/.kube/config'))
    return { path: undefined, value: pageStore.value, original: '', exists: true };
  const text = content instanceof Uint8Array ? new TextDecoder().decode(content) : (content ?? '');
  const value = read(text, path);
  return { path, value, original: JSON.stringify(value), exists: content !== undefined };
}

/** The result shares its entries with the sources, so that editing an entry edits its source. */
function merge(sources: readonly Source[]): Kubeconfig {
  const merged = { currentContext: sources.map((each) => each.value.currentContext).find(Boolean) ?? '' } as Kubeconfig;
  for (const name of listNames) {
    const first = new Map<string, object>();
    for (const { value } of sources)
      for (const each of value[name]) if (!first.has(each.name)) first.set(each.name, each);
    Object.assign(merged, { [name]: [...first.values()] });
  }
  return merged;
}

/** Opens the files of `pathList`, which has the syntax of KUBECONFIG. `save` writes those that were changed. */
export async function openKubeconfig(
  pathList: string,
  files: KubectlFiles,
  pageStore: KubeconfigStore,
): Promise<{ store: KubeconfigStore; save(): Promise<void> }> {
  const sources: Source[] = [];
  for (const path of pathList.split(':').filter(Boolean)) sources.push(await readSource(path, files, pageStore));
  const defaultSource = sources.find((each) => each.exists) ?? sources.at(-1);
  if (!defaultSource) return { store: pageStore, save: async () => {} };

  const merged = merge(sources);
  const originalContext = merged.currentContext;
  const originalEntries = new Set(listNames.flatMap<object>((name) => merged[name]));

  /** Removes deleted entries from their sources, and gives new ones to the default source. */
  const syncEntries = (name: List) => {
    const current: object[] = merged[name];
    const isDeleted = (entry: object) => originalEntries.has(entry) && !current.includes(entry);
    for (const { value } of sources) {
      const entries: object[] = value[name];
      Object.assign(value, { [name]: entries.filter((entry) => !isDeleted(entry)) });
    }
    const defaultEntries: object[] = defaultSource.value[name];
    defaultEntries.push(...current.filter((entry) => !originalEntries.has(entry)));
  };

  let isChanged = false;
  const changed = () => {
    isChanged = true;
  };
  const save = async () => {
    if (!isChanged) return;
    for (const name of listNames) syncEntries(name);
    if (merged.currentContext !== originalContext) {
      const contextSource = sources.find((each) => each.value.currentContext) ?? defaultSource;
      contextSource.value.currentContext = merged.currentContext;
    }
    for (const { path, value, original } of sources) {
      if (path === undefined) pageStore.changed?.(value);
      else if (JSON.stringify(value) !== original)
        await files.write?.(path, toYaml(kubeconfigAsFile(value)), { mode: 0o600, parents: true });
    }
  };
  return { store: { value: merged, changed, ...(defaultSource.path ? { place: defaultSource.path } : {}) }, save };
}
