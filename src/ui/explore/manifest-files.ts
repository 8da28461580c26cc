// Finds the editor's file that holds given objects, so that a change can be named by it.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import { plainLines } from '../../base/lib/encoding/text.ts';
import { attempt } from '../../base/lib/errors.ts';
import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { Apply } from '../../experiments/explore/scenario.ts';
import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import { isManifestName, isTemplate } from '../../tools/manifests/limits.ts';
import { parseManifests } from '../../tools/manifests/parse.ts';
import { normalized } from './sent-object.ts';

export interface ManifestFiles {
  /** Each as the change that applies it. */
  all: readonly Apply[];
  /** Of objects that name none. */
  namespace: string;
}

export const isDefinition = ({ kind }: KubernetesObject): boolean => kind === 'CustomResourceDefinition';

export const keyOf = ({ apiVersion, kind = '', metadata }: KubernetesObject): string =>
  `${qualifiedKind({ apiVersion, kind })} ${metadata.namespace ?? ''} ${metadata.name}`;

export function manifestFilesOf(files: readonly { name: string; text: string }[], namespace: string): ManifestFiles {
  const all = files
    .filter((file) => isManifestName(file.name) && !isTemplate(file.name, file.text))
    .map(({ name, text }) => {
      const { manifests } = parseManifests(name, plainLines(text));
      return { source: name, apply: manifests.map(({ object }) => object as KubernetesObject) };
    });
  return { all: all.filter(({ apply }) => apply.length > 0), namespace };
}

/** The file that has all these normalized objects, and otherwise only ones that `mayAlsoHave` accepts. */
export function fileWith(
  { all, namespace }: ManifestFiles,
  objects: readonly KubernetesObject[],
  mayAlsoHave: (object: KubernetesObject) => boolean,
): Apply | undefined {
  /** Only the cluster knows whether a kind is namespaced. A malformed object has no form. */
  function formsOf(object: KubernetesObject): KubernetesObject[] {
    const inNamespace = { ...object, metadata: { namespace, ...object.metadata } };
    return attempt(() => [normalized(object), normalized(inNamespace)]) ?? [];
  }
  const names = new Set(objects.map(({ metadata }) => metadata.name));
  return all.find(({ apply }) => {
    if (!apply.some(({ metadata }) => names.has(metadata.name))) return false;
    const forms = apply.map(formsOf);
    const hasAll = objects.every((object) => forms.flat().some((form) => deepEqual(form, object)));
    return hasAll && forms.every((each) => each.some(mayAlsoHave));
  });
}
