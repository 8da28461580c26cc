// The kubeconfig files of --kubeconfig and KUBECONFIG. The first file with an entry wins, and changes are written back
// to it. ~/.kube/config is the page's kubeconfig, unless that file exists.

import { CliError } from '../command/errors.ts';
import type { Json } from '../env/env.ts';
import { toYaml } from '../lib/encoding/yaml.ts';
import type { KubectlFiles } from './io.ts';
import type { Kubeconfig, KubeconfigStore } from './kubeconfig.ts';
import { parseDocuments } from './resource/documents.ts';

type Fields = { [name: string]: Json };
const lists = { clusters: 'cluster', contexts: 'context', users: 'user' } as const;
type List = keyof typeof lists;
const listNames = Object.keys(lists) as List[];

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
      : value[list].map(({ name, ...settings }) => ({ [lists[list]]: show(list, sorted(settings)), name }));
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
    ((file[list] ?? []) as Fields[]).map((each) => ({ ...(each[lists[list]] as Fields), name: String(each['name']) }));
  const defaults = { cluster: '', user: '' };
  return {
    clusters: entries('clusters').map((each) => ({ server: '', ...each })),
    contexts: entries('contexts').map((each) => ({ ...defaults, ...each })),
    users: entries('users'),
    currentContext: String(file['current-context'] ?? ''),
  };
}

/** Opens the files of a list like KUBECONFIG's; `save` writes those that were changed. */
export async function openKubeconfig(
  list: string,
  files: KubectlFiles,
  pageStore: KubeconfigStore,
): Promise<{ store: KubeconfigStore; save(): Promise<void> }> {
  const sources: { path: string; value: Kubeconfig; before: string; exists: boolean }[] = [];
  for (const path of list.split(':').filter(Boolean)) {
    const content = await files.read(path);
    if (content === undefined && path.endsWith('/.kube/config')) {
      sources.push({ path: '', value: pageStore.value, before: '', exists: true });
      continue;
    }
    const text = content instanceof Uint8Array ? new TextDecoder().decode(content) : (content ?? '');
    const value = read(text, path);
    sources.push({ path, value, before: JSON.stringify(value), exists: content !== undefined });
  }
  const defaultSource = sources.find((each) => each.exists) ?? sources.at(-1);
  if (!defaultSource) return { store: pageStore, save: async () => {} };
  const merged = { currentContext: sources.map((each) => each.value.currentContext).find(Boolean) ?? '' } as Kubeconfig;
  const current = merged.currentContext;
  for (const name of listNames) {
    const first = new Map<string, object>();
    for (const { value } of sources)
      for (const each of value[name]) if (!first.has(each.name)) first.set(each.name, each);
    Object.assign(merged, { [name]: [...first.values()] });
  }
  const seen = new Set(listNames.flatMap<object>((name) => merged[name]));
  let touched = false;
  const save = async () => {
    if (!touched) return;
    for (const name of listNames) {
      const now: object[] = merged[name];
      for (const { value } of sources) {
        const entries: object[] = value[name];
        Object.assign(value, { [name]: entries.filter((each) => !seen.has(each) || now.includes(each)) });
      }
      const entries: object[] = defaultSource.value[name];
      entries.push(...now.filter((each) => !seen.has(each)));
    }
    if (merged.currentContext !== current)
      (sources.find((each) => each.value.currentContext) ?? defaultSource).value.currentContext = merged.currentContext;
    for (const { path, value, before } of sources) {
      if (path === '') pageStore.changed?.(value);
      else if (JSON.stringify(value) !== before)
        await files.write?.(path, toYaml(kubeconfigAsFile(value)), { mode: 0o600 });
    }
  };
  const changed = () => {
    touched = true;
  };
  return { store: { value: merged, changed, ...(defaultSource.path ? { place: defaultSource.path } : {}) }, save };
}
