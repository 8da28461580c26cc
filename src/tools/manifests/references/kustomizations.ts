// What kustomizations do to references, without building them: a build loses positions and fails on half-typed files.

import { basename, dirname, joinPath, nameOf, pathOf } from '../../../base/files/path.ts';
import { pushTo } from '../../../base/lib/maps.ts';
import { isKustomizationName } from '../limits.ts';
import type { Manifest } from '../manifest.ts';
import { parseManifests } from '../parse.ts';
import { Field } from '../rules/field.ts';
import { labelsIn } from '../rules/reference.ts';

/** The combined effect of a kustomization and its bases on one file. */
export interface Overlay {
  namespace: string;
  prefix: string;
  suffix: string;
  labels: Record<string, string>;
}

export interface Kustomizations {
  /** The name and text of each file that was read. */
  inputs: [string, string | undefined][];
  /** The overlays that apply to each file, by file name. */
  overlays: Map<string, Overlay[]>;
  patches: Set<string>;
  /** `keys` is undefined if an env file cannot be read. */
  generated: { file: string; manifest: Manifest; kind: string; generator: Field; keys: string[] | undefined }[];
}

type Read = (name: string) => string | undefined;

const resolve = (file: string, path: string) => nameOf(joinPath(dirname(pathOf(file)), path));

/** The apiVersion and kind are optional in a kustomization. */
function parse(name: string, text: string): Manifest | undefined {
  const missing = ['apiVersion', 'kind'].filter((key) => !new RegExp(`^${key}:`, 'm').test(text));
  const addedLines = missing.map((key) => `\n${key}: implied`).join('');
  return parseManifests(name, text + addedLines).manifests[0];
}

function generatedKeys(generator: Field, file: string, read: Read): string[] | undefined {
  const envFiles = generator.all('envs|env').map(({ text }) => read(resolve(file, text)));
  if (envFiles.includes(undefined)) return undefined;
  const inlineKeys = generator.all('literals|files').map(({ text }) => basename(text.split('=')[0]!));
  const envKeys = envFiles.flatMap((text) => text?.match(/^[ \t]*[\w.-]+/gm) ?? []);
  return [...inlineKeys, ...envKeys.map((key) => key.trim())];
}

export function readKustomizations(names: readonly string[], readFile: Read): Kustomizations {
  const found: Kustomizations = { overlays: new Map(), patches: new Set(), generated: [], inputs: [] };
  const read: Read = (name) => {
    const text = readFile(name);
    found.inputs.push([name, text]);
    return text;
  };
  const byFolder = new Map<string, { file: string; root: Field }>();
  for (const file of names.filter(isKustomizationName)) {
    const manifest = parse(file, read(file) ?? '');
    if (!manifest) continue;
    const root = new Field(manifest.object);
    byFolder.set(resolve(file, '.'), { file, root });
    for (const generator of root.all('configMapGenerator|secretGenerator')) {
      const kind = generator.path[0] === 'secretGenerator' ? 'Secret' : 'ConfigMap';
      found.generated.push({ file, manifest, kind, generator, keys: generatedKeys(generator, file, read) });
    }
  }

  function visit(name: string, outer: Overlay, visited: Set<string>): void {
    if (visited.has(name)) return;
    visited.add(name);
    const kustomization = byFolder.get(name);
    if (!kustomization) {
      pushTo(found.overlays, name, outer);
      return;
    }

    const { file, root } = kustomization;
    const labelMaps = [...root.all('commonLabels'), ...root.all('labels.pairs')].map(labelsIn);
    const overlay = {
      namespace: outer.namespace || root.get('namespace').text,
      prefix: outer.prefix + root.get('namePrefix').text,
      suffix: root.get('nameSuffix').text + outer.suffix,
      labels: Object.assign({}, ...labelMaps, outer.labels),
    };
    const filesAt = (path: string) => root.all(path).map(({ text }) => resolve(file, text));
    const patches = [...filesAt('patchesStrategicMerge|patches'), ...filesAt('patches.path')];
    for (const patch of patches) found.patches.add(patch);
    for (const each of [file, ...patches, ...filesAt('resources|bases|components')]) visit(each, overlay, visited);
  }
  for (const folder of byFolder.keys()) visit(folder, { namespace: '', prefix: '', suffix: '', labels: {} }, new Set());
  return found;
}
