// Recognizes files that are incomplete until kustomize has processed them.

import { originalName } from '../buffer-names.ts';
import type { ManifestFile } from '../manifest.ts';
import { type Overlay, readKustomizations } from '../references/kustomizations.ts';

const transforms = ({ namespace, prefix, suffix, labels }: Overlay) =>
  namespace || prefix || suffix || Object.keys(labels).length > 0;

/** 'transformed' is a resource whose namespace, name or labels a kustomization sets. */
export function kustomizeRole(name: string, project: readonly ManifestFile[]): 'patch' | 'transformed' | undefined {
  const texts = new Map(project.map((file) => [file.name, file.text]));
  const { patches, overlays } = readKustomizations([...texts.keys()], (each) => texts.get(each));
  if (patches.has(originalName(name))) return 'patch';
  return overlays.get(originalName(name))?.some(transforms) ? 'transformed' : undefined;
}
