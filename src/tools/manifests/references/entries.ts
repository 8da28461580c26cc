// The objects of files and of the cluster, in the one form that references are resolved against.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { originalName } from '../buffer-names.ts';
import type { FieldPath, Manifest, ManifestFile } from '../manifest.ts';
import type { KubeObject } from '../object.ts';
import { Field } from '../rules/field.ts';
import { labelsIn } from '../rules/reference.ts';
import type { Kustomizations, Overlay } from './kustomizations.ts';
import { podOf, rulesOf } from './rules.ts';

/** A workload has a second entry for its pod template, of kind Pod. */
export interface Entry {
  kind: string;
  /** The object that declares it. */
  object: KubeObject;
  /** Undefined if only its name is known. */
  content: Field | undefined;
  /** Overlays can give one manifest several names, namespaces and sets of labels. */
  names: string[];
  namespaces: string[];
  labels: Record<string, string>[];
  addedLabels?: RegExp | undefined;
  /** Undefined for an object in the cluster. `path` leads to its name. */
  source?: { file: string; manifest: Manifest; path: FieldPath; isPatch: boolean } | undefined;
}

export type FileEntry = Entry & { source: object };

export const isPodTemplate = ({ kind, object }: Entry): boolean => kind === 'Pod' && object.kind !== 'Pod';

/** The object's own entry comes first. */
function entriesOf(
  object: KubeObject,
  defaultNamespace = '',
  source?: Entry['source'],
  overlays: Overlay[] = [],
): Entry[] {
  const root = new Field(object);
  const namespace = root.get('metadata.namespace').text || defaultNamespace;
  const namespaces = [...new Set([...overlays.map((each) => each.namespace || namespace), namespace])];
  const entry = (kind: string, name: string, content?: Field): Entry => {
    const labels = content ? labelsIn(content.get('metadata.labels')) : {};
    if (kind === 'Namespace') labels['kubernetes.io/metadata.name'] = name;
    const renamed = overlays.map((each) =>
      kind === 'Namespace' ? each.namespace || name : each.prefix + name + each.suffix,
    );
    const relabelled = overlays.map((each) => ({ ...labels, ...each.labels }));
    return { kind, object, content, source, namespaces, names: [name, ...renamed], labels: [labels, ...relabelled] };
  };
  const name = root.get('metadata.name').text;
  const { podTemplate, addedLabels, implies } = rulesOf(object);
  return [
    entry(qualifiedKind(object), name, root),
    ...(podTemplate ? [{ ...entry('Pod', name, podOf(object)), addedLabels }] : []),
    ...(implies?.(root) ?? []).map(({ kind, name, field }) => ({
      ...entry(kind, name),
      source: source && { ...source, path: field.path },
    })),
  ];
}

const clusterCache = new WeakMap<KubeObject, Entry[]>();

export const clusterEntries = (object: KubeObject): Entry[] =>
  getOrInsert(clusterCache, object, () => entriesOf(object));

/** The entries of files, for one default namespace and one state of the kustomizations. */
export class FileEntries {
  readonly generated: Entry[];
  readonly #namespace: string;
  readonly #kustomizations: Kustomizations;
  readonly #cache = new WeakMap<ManifestFile, FileEntry[]>();

  constructor(namespace: string, kustomizations: Kustomizations) {
    this.#namespace = namespace;
    this.#kustomizations = kustomizations;
    this.generated = kustomizations.generated.map(({ file, manifest, kind, generator, keys }) => {
      const name = generator.get('name');
      const object = { kind, metadata: { name: name.text, namespace: generator.get('namespace').text } };
      const source = { file, manifest, path: name.path, isPatch: false };
      const content = keys && new Field({ data: Object.fromEntries(keys.map((key) => [key, ''])) }, generator.path);
      return { ...entriesOf(object, namespace, source, kustomizations.overlays.get(file))[0]!, content };
    });
  }

  of(file: ManifestFile): FileEntry[] {
    const { overlays, patches } = this.#kustomizations;
    const name = originalName(file.name);
    return getOrInsert(this.#cache, file, () =>
      file.manifests.flatMap((manifest) => {
        const source = { file: file.name, manifest, path: ['metadata', 'name'], isPatch: patches.has(name) };
        return entriesOf(manifest.object, this.#namespace, source, overlays.get(name)) as FileEntry[];
      }),
    );
  }
}
