// Preloads manifests into a cluster, in an order that works whatever the order of the files.

import { fileURLToPath } from 'node:url';
import type { KubectlIo } from '../../kubectl/io.ts';
import type { KubeObject } from '../../kubectl/object.ts';
import { waitForControllers } from '../../kubectl/recent-writes.ts';
import { kustomized, parseObjects, readObjects } from '../../kubectl/resource/files.ts';
import { messageOf } from '../../lib/errors.ts';
import type { LocalKubectl } from './kubectl.ts';

/** A path, YAML text of several lines, or an object. */
export type Manifest = string | URL | object;

const kustomizationFiles = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];

/** Definitions come first. Webhooks come last, because their servers may not run yet. */
function phaseOf({ kind }: KubeObject): number {
  if (kind === 'CustomResourceDefinition' || kind === 'Namespace') return 0;
  return kind.endsWith('WebhookConfiguration') ? 2 : 1;
}

async function readManifest(io: KubectlIo, manifest: Manifest, label: string): Promise<KubeObject[]> {
  const source = manifest instanceof URL ? fileURLToPath(manifest) : manifest;
  if (typeof source !== 'string') return [...parseObjects(JSON.stringify(source), label)];
  if (source.includes('\n')) return [...parseObjects(source, label)];
  const isKustomization = (await io.files.list(source))?.some((name) => kustomizationFiles.includes(name));
  const { objects, errors } = await readObjects(io, [isKustomization ? kustomized + source : source]);
  if (errors.length > 0) throw errors[0];
  return objects.map(({ object }) => object);
}

/** Applies them on the server, so that it can be repeated on a data directory. Rejects with kubectl's errors. */
export async function applyManifests(kubectl: LocalKubectl, manifests: readonly Manifest[]): Promise<void> {
  const io: KubectlIo = { ...kubectl.io, stdout() {}, stderr() {} };
  const objects: KubeObject[] = [];
  try {
    for (const [i, manifest] of manifests.entries())
      objects.push(...(await readManifest(io, manifest, `manifests[${i}]`)));
  } catch (error) {
    throw new Error(`the manifests could not be read: ${messageOf(error)}`);
  }
  for (const phase of [0, 1, 2]) {
    const items = objects.filter((object) => phaseOf(object) === phase);
    if (items.length === 0) continue;
    const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    const { exitCode, stderr } = await kubectl.run('apply --server-side --force-conflicts -f -', { stdin });
    if (exitCode !== 0) throw new Error(`the manifests could not be applied: ${stderr.trim()}`);
  }
  await waitForControllers(io);
}
