// Maps between Kubernetes objects and their keys: /registry/[GROUP/]RESOURCE/[NAMESPACE/]NAME.

import { splitKind } from '../../../base/lib/qualified-kind.ts';
import { utf8ToBytes } from '../../../cluster/etcd-api.ts';
import { storagePrefixOf } from '../../../kubernetes/api/endpoints/storage-prefix.ts';
import { resources } from '../../../kubernetes/api/resources.ts';
import type { ObjectKey } from '../../state/kube.ts';

/** Undefined for cluster-scoped objects and other keys. */
export function namespaceOfKey(key: string): string | undefined {
  const [, root, first = '', ...rest] = key.split('/');
  const hasLongPrefix = first.includes('.') || first === 'services' || first === 'ranges';
  const namespacedLength = hasLongPrefix ? 3 : 2;
  if (root !== 'registry' || rest.length !== namespacedLength) return undefined;
  return rest.at(-2);
}

/** What a key holds, if its value should not be shown unasked. */
export function confidentialContent(key: string): string | undefined {
  if (key === '/drydock/service-account-signing-key') return 'signing key';
  return key.startsWith('/registry/secrets/') ? 'Secret' : undefined;
}

/** `pathOf` looks up the API path of a custom resource, which contains its plural. */
export async function keyOfObject(
  object: ObjectKey,
  pathOf: (object: ObjectKey) => Promise<string | undefined>,
): Promise<string | undefined> {
  const { kind, group } = splitKind(object.kind);
  const builtIn = group ? undefined : resources.find((resource) => resource.kind === kind);
  const plural = builtIn?.plural ?? (await pathOf(object))?.split('/').at(-2);
  if (!plural) return undefined;
  const scope = object.namespace && builtIn?.namespaced !== false ? `${object.namespace}/` : '';
  return utf8ToBytes(storagePrefixOf(builtIn?.group ?? group, plural, !builtIn) + scope + object.name);
}
