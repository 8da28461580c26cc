// Exports a sandbox's objects as one manifest for the real kubectl, and lists the target cluster's prerequisites.

import { listedAddons } from '../../../addons/registry.ts';
import { isBuiltInDriver } from '../../../kubernetes/client/component-helpers/disk-driver.ts';
import { formatImageReference, parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import type { KubectlIo } from '../io.ts';
import { at, type KubeObject } from '../object.ts';
import { podSpecPath } from '../resource/pod-spec.ts';
import { textOf, userObjects } from './objects.ts';

const platformLabel = /^kubernetes\.io\/(os|arch)$/;

export interface ExportedManifests {
  /** Empty if there are no user objects. */
  text: string;
  /** Applies the file to the current context. */
  command: string;
  /** The prerequisites, one sentence each. */
  needs: string[];
}

const fileName = 'cluster.yaml';
const apply = `kubectl apply -f ${fileName}`;
/** kubectl resolves all kinds before it creates any object, so custom resources need a second pass. */
const applyTwice = `${apply} || kubectl wait --for=condition=Established crd --all && ${apply}`;

/** The API group, or "v1" for a core object. */
const groupOf = ({ apiVersion }: KubeObject): string => apiVersion.split('/')[0] ?? '';

/** `loaded` lists the images that the user loaded from files, such as `docker.io/library/shop:1`. */
export async function exportManifests(io: KubectlIo, loaded: readonly string[]): Promise<ExportedManifests> {
  const objects = await userObjects(io);
  if (objects.length === 0) return { text: '', command: apply, needs: [] };
  const definitions = objects.filter(({ kind }) => kind === 'CustomResourceDefinition');
  const customGroups = new Set(definitions.map(({ spec }) => String(spec?.['group'])));
  const hasCustomResources = objects.some((object) => customGroups.has(groupOf(object)));
  const command = hasCustomResources ? applyTwice : apply;
  const needs = needsOf(objects, loaded);
  const head = [
    'Objects exported from Drydock. To apply them to another cluster, such as a kind cluster:',
    '',
    `  ${command}`,
  ];
  if (needs.length > 0) head.push('', 'That cluster also needs:', ...needs.map((need) => `- ${need}`));
  const comment = head.map((line) => `# ${line}`.trimEnd()).join('\n');
  return { text: `${comment}\n${textOf(objects)}`, command, needs };
}

type Loose = Record<string, unknown>;
const listOf = (value: unknown): Loose[] => (Array.isArray(value) ? value : []);

/** The target cluster's prerequisites, one phrase each. */
export function needsOf(objects: readonly KubeObject[], loaded: readonly string[]): string[] {
  const needs = new Set<string>();
  for (const object of objects) {
    const { kind, metadata, spec } = object;
    const name = `${kind} ${metadata.name}`;
    const addon = listedAddons.find(({ kinds }) => kinds?.[groupOf(object)]);
    if (addon) {
      needs.add(`the CRDs and controllers of ${addon.name} ${addon.version}`);
      for (const { revisionName } of listOf(spec?.['traffic'])) {
        if (revisionName) needs.add(`the Revision ${revisionName} for ${name}: this file has only the latest template`);
      }
    }
    if (kind === 'Ingress') needs.add('an ingress controller, for Ingresses');
    if (kind === 'HorizontalPodAutoscaler') needs.add('metrics-server, for HorizontalPodAutoscalers');
    if (kind === 'Service' && spec?.['type'] === 'LoadBalancer')
      needs.add('a load balancer, such as cloud-provider-kind, for Services of that type');
    if (kind === 'StorageClass' && isBuiltInDriver(String(object['provisioner'])))
      needs.add(`another provisioner in ${name}: ${object['provisioner']} provisions volumes in Drydock only`);
    const claims = kind === 'PersistentVolumeClaim' ? [object] : listOf(spec?.['volumeClaimTemplates']);
    if (claims.some((claim) => at(claim, 'spec', 'storageClassName') === 'shared'))
      needs.add('a StorageClass named shared that supports ReadWriteMany, such as one for NFS');
    else if (claims.some(isSharedByDefaultClass)) needs.add(`a StorageClass that supports the access modes of ${name}`);
    if (claims.some((claim) => at(claim, 'spec', 'storageClassName') === 'local-path'))
      needs.add("a StorageClass named local-path, such as that of Rancher's local-path-provisioner");
    const path = podSpecPath(kind);
    if (!path) continue;
    const podSpec = at(object, ...path) as Loose;
    for (const need of needsOfPods(name, podSpec, loaded)) needs.add(need);
  }
  return [...needs];
}

function* needsOfPods(name: string, spec: Loose | undefined, loaded: readonly string[]): Iterable<string> {
  for (const { image } of [...listOf(spec?.['initContainers']), ...listOf(spec?.['containers'])]) {
    if (loaded.includes(fullName(String(image))))
      yield `the image ${image}, which you loaded into Drydock from a file: kind load image-archive FILE`;
  }
  const scheduler = spec?.['schedulerName'];
  if (scheduler && scheduler !== 'default-scheduler')
    yield `the scheduler ${scheduler} for ${name}: it runs in Drydock only. Without it, remove schedulerName`;
  for (const [label, value] of Object.entries((spec?.['nodeSelector'] ?? {}) as Loose)) {
    if (!platformLabel.test(label)) yield `a node for ${name}: kubectl label node NAME ${label}=${value} --overwrite`;
  }
}

/** Normalizes an image reference: "nginx" is docker.io/library/nginx:latest. */
function fullName(image: string): string {
  const reference = parseImageReference(image);
  return 'error' in reference ? image : formatImageReference(reference);
}

/** The default class of kind, k3d and most clouds cannot bind such a PVC. */
function isSharedByDefaultClass(claim: unknown): boolean {
  const className = at(claim, 'spec', 'storageClassName') ?? 'standard';
  return (
    className === 'standard' && listOf(at(claim, 'spec', 'accessModes')).some((mode) => String(mode).endsWith('Many'))
  );
}
