// Preloads manifests into a cluster, in an order that works whatever the order of the files.

import { fileURLToPath } from 'node:url';
import { messageOf } from '../../../base/lib/errors.ts';
import { pushTo } from '../../../base/lib/maps.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { waitForControllers } from '../../../tools/kubectl/recent-writes.ts';
import { type FileObject, kustomized, parseObjects, readObjects } from '../../../tools/kubectl/resource/files.ts';
import type { LocalKubectl } from './kubectl.ts';

/** A path, YAML text of several lines, or an object. */
export type Manifest = string | URL | object;

const kustomizationFiles = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];

/** Definitions come first. Webhooks come last, because their servers may not run yet. */
function phaseOf({ kind }: KubeObject): number {
  if (kind === 'CustomResourceDefinition' || kind === 'Namespace') return 0;
  return kind.endsWith('WebhookConfiguration') ? 2 : 1;
}

async function readManifest(io: KubectlIo, manifest: Manifest, label: string): Promise<FileObject[]> {
  const isUrl = manifest instanceof URL || (typeof manifest === 'string' && manifest.startsWith('file:'));
  const given = isUrl ? fileURLToPath(manifest) : manifest;
  if (typeof given !== 'string' || given.includes('\n')) {
    const text = typeof given === 'string' ? given : JSON.stringify(given);
    return [...parseObjects(text, label)].map((object) => ({ object, source: label }));
  }
  const isKustomization = (await io.files.list(given))?.some((name) => kustomizationFiles.includes(name));
  const { objects, errors } = await readObjects(io, [isKustomization ? kustomized + given : given]);
  if (errors.length > 0) throw errors[0];
  return objects;
}

/** `labelOf` names a manifest that is not a file. */
export async function readManifests(
  io: KubectlIo,
  manifests: readonly Manifest[],
  labelOf: (index: number) => string,
): Promise<FileObject[]> {
  const all: FileObject[] = [];
  try {
    for (const [i, manifest] of manifests.entries()) all.push(...(await readManifest(io, manifest, labelOf(i))));
  } catch (error) {
    throw new Error(`the manifests could not be read: ${messageOf(error)}`);
  }
  return all;
}

/** What `kubectl get` prints belongs to another cluster, and a server-side apply would refuse it. */
function withoutIdentity({ metadata, ...object }: KubeObject): KubeObject {
  const { uid: _uid, resourceVersion: _version, managedFields: _managers, ...rest } = metadata;
  return { ...object, metadata: rest };
}

/** Applies them on the server, so that it can be repeated on a data directory. Rejects with kubectl's errors. */
export async function applyManifests(kubectl: LocalKubectl, manifests: readonly Manifest[]): Promise<void> {
  const io: KubectlIo = { ...kubectl.io, stdout() {}, stderr() {} };
  const all = await readManifests(io, manifests, (i) => `manifests[${i}]`);
  for (const phase of [0, 1, 2]) {
    const bySource = new Map<string, KubeObject[]>();
    for (const { object, source } of all)
      if (phaseOf(object) === phase) pushTo(bySource, source, withoutIdentity(object));
    for (const [source, items] of bySource) {
      const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
      const { exitCode, stderr } = await kubectl.run('apply --server-side --force-conflicts -f -', { stdin });
      if (exitCode !== 0) throw new Error(`${source} could not be applied: ${stderr.trim()}`);
    }
  }
  await waitForControllers(io);
}
