// Helm stores each revision of a release in a Secret, with the manifests and the Secret values of that time.

import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { idOf } from '../../tools/kubectl/export/changes.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { objectsIn } from './contents.ts';

/** The objects that the latest revision of each installed release holds, by the ID of its Secret. */
export type LatestReleases = ReadonlyMap<string, KubeObject[]>;

export const isSecret = ({ apiVersion, kind }: KubeObject): boolean => apiVersion === 'v1' && kind === 'Secret';

export const isReleaseSecret = (object: KubeObject): boolean =>
  isSecret(object) && object['type'] === 'helm.sh/release.v1';

const releaseOf = ({ metadata }: KubeObject) => `${metadata.namespace}/${metadata.labels?.['name']}`;
const revisionOf = ({ metadata }: KubeObject) => Number(metadata.labels?.['version']);

const isDotfile = ({ name }: { name: string }) => name !== '.helmignore' && /(^|\/)\./.test(name);

/** Undefined if the release's copy of its chart has a dotfile. */
async function objectsInRelease(secret: KubeObject): Promise<KubeObject[] | undefined> {
  const { decodeRelease } = await import('../../tools/helm/release/storage.ts');
  const { manifest, hooks, chart } = await decodeRelease({ pause: async () => {} }, secret);
  if (chart.files?.some(isDotfile)) return undefined;
  // Other hooks are expected to be gone.
  const texts = [manifest, ...hooks.filter(({ kind }) => kind === 'Secret').map((hook) => hook.manifest)];
  return texts.flatMap(objectsIn) as KubeObject[];
}

/** A release that cannot be decoded, or that holds a dotfile, is missing from the result. */
export async function latestReleases(objects: readonly KubeObject[]): Promise<LatestReleases> {
  const oldestFirst = objects.filter(isReleaseSecret).toSorted((a, b) => revisionOf(a) - revisionOf(b));
  const releases = new Map<string, KubeObject[]>();
  for (const secret of new Map(oldestFirst.map((each) => [releaseOf(each), each])).values()) {
    if (secret.metadata.labels?.['status'] === 'uninstalled') continue;
    const held = await objectsInRelease(secret).catch(() => undefined);
    if (held) releases.set(idOf(secret), held);
  }
  return releases;
}

function hasSameValues(manifest: KubeObject, live: KubeObject): boolean {
  const texts = Object.entries(manifest['stringData'] ?? {});
  const encoded = texts.map(([key, text]) => [key, base64OfBytes(toBytes(String(text)))]);
  const values = Object.entries({ ...(manifest['data'] as object), ...Object.fromEntries(encoded) });
  const liveValues = (live['data'] ?? {}) as Record<string, string>;
  return values.every(([key, value]) => !value || liveValues[key] === value);
}

/** Whether a release's Secret holds no object and no Secret value beyond `shared`, which is by ID. */
export function holdsOnly(secret: KubeObject, releases: LatestReleases, shared: ReadonlyMap<string, KubeObject>) {
  const isShared = (object: KubeObject) => {
    const inNamespace = { ...object, metadata: { namespace: secret.metadata.namespace ?? '', ...object.metadata } };
    const clusterScoped = { ...object, metadata: { name: object.metadata.name ?? '' } };
    const live = shared.get(idOf(inNamespace)) ?? shared.get(idOf(clusterScoped));
    return live !== undefined && (!isSecret(object) || hasSameValues(object, live));
  };
  return releases.get(idOf(secret))?.every(isShared) ?? false;
}
