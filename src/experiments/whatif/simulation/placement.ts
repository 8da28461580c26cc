// Puts pods on the nodes that they have in the learner's cluster.
//
// It binds them itself, before the scheduler starts. The scheduler could not always reproduce a placement: a node may
// have been cordoned or tainted since, or a spread constraint may no longer hold.

import type { PersistentVolumeClaim, Pod } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import {
  claimNameOf,
  classOf,
  getControllerOf,
  nodes,
  noProvisioner,
  persistentVolumeClaims,
  pods,
  type RestClient,
  replicaSets,
  requiredNodeAffinityMatches,
  statefulSets,
  storageClasses,
  volumeAnnotations,
} from '../../../kubernetes/client/index.ts';
import { keyOf, type ObjectName, type ScenarioWorkload } from '../scenario.ts';
import { clientOf } from './create-objects.ts';
import type { World } from './world.ts';

export function workloadOf(world: World, pod: Pod): ObjectName {
  const owner = getControllerOf(pod.metadata);
  const replicaSet = world.all(replicaSets).find(({ metadata }) => metadata.uid === owner?.uid);
  const { kind, name } = (replicaSet && getControllerOf(replicaSet.metadata)) ??
    owner ?? { ...pod.metadata, kind: 'Pod' };
  return { kind, name, namespace: pod.metadata.namespace };
}

export class Placer {
  readonly #world: World;
  readonly #client: RestClient;
  /** By `keyOf` a workload: the nodes that still lack its pod. A used entry becomes undefined. */
  readonly #vacant: Map<string, (string | undefined)[]>;
  /** The node of each pod that waits for its claims, by UID. Undefined once it is bound, or left to the scheduler. */
  readonly #assigned = new Map<string, string | undefined>();

  constructor(world: World, workloads: readonly ScenarioWorkload[]) {
    this.#world = world;
    this.#client = clientOf(world);
    this.#vacant = new Map(workloads.map((workload) => [keyOf(workload), [...(workload.placement ?? [])]]));
  }

  get isDone(): boolean {
    return [...this.#vacant.values(), [...this.#assigned.values()]].every((names) => !names.some(Boolean));
  }

  /** Binds the pods that exist by now. The simulation must run meanwhile. */
  async bindPods(): Promise<void> {
    for (const pod of this.#world.all(pods)) {
      const uid = pod.metadata.uid ?? '';
      if (!this.#assigned.has(uid)) this.#assigned.set(uid, this.#takeNode(pod));
      const node = this.#assigned.get(uid);
      if (node && (await this.#tryToBind(pod, node))) this.#assigned.set(uid, undefined);
    }
  }

  #takeNode(pod: Pod): string | undefined {
    const workload = workloadOf(this.#world, pod);
    const vacant = this.#vacant.get(keyOf(workload)) ?? [];
    // The kubelet would reject a pod whose node affinity does not match. It also gives a daemon its own node.
    const suits = (name: string | undefined) => {
      const node = this.#world.all(nodes).find(({ metadata }) => metadata.name === name);
      return node !== undefined && requiredNodeAffinityMatches(pod, node) && (pod.spec.nodeName ?? name) === name;
    };
    const index = workload.kind === 'StatefulSet' ? this.#ordinalIndex(pod, workload.name) : vacant.findIndex(suits);
    const node = vacant[index];
    if (node === undefined) return undefined;
    vacant[index] = undefined;
    return suits(node) ? node : undefined;
  }

  #ordinalIndex({ metadata }: Pod, setName: string): number {
    const set = this.#world
      .all(statefulSets)
      .find((each) => each.metadata.name === setName && each.metadata.namespace === metadata.namespace);
    return Number(metadata.name.slice(setName.length + 1)) - (set?.spec.ordinals?.start ?? 0);
  }

  /** False if it has to wait for a claim to be created. */
  async #tryToBind(pod: Pod, node: string): Promise<boolean> {
    if (pod.spec.nodeName || pod.spec.schedulingGates?.length) return true;
    const claims = this.#claimsOf(pod);
    if (!claims.every((claim) => claim !== undefined)) return false;
    const unbound = claims.filter(({ status }) => status?.phase !== 'Bound');
    // Only the scheduler matches such a claim with a static volume.
    if (unbound.some((claim) => !claim.spec.volumeName && !this.#isProvisioned(claim))) return true;
    for (const claim of unbound.filter(({ spec }) => !spec.volumeName)) await this.#selectNode(claim, node);
    // The kubelet would back off from an unbound claim.
    if (unbound.length > 0) return false;
    const { namespace, name } = pod.metadata;
    const body = { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target: { kind: 'Node', name: node } };
    await this.#client.request('POST', apiPath`/api/v1/namespaces/${namespace}/pods/${name}/binding`, { body });
    return true;
  }

  #claimsOf(pod: Pod): (PersistentVolumeClaim | undefined)[] {
    const inNamespace = this.#world
      .all(persistentVolumeClaims)
      .filter(({ metadata }) => metadata.namespace === pod.metadata.namespace);
    const names = (pod.spec.volumes ?? []).flatMap((volume) => claimNameOf(pod, volume) ?? []);
    return names.map((name) => inNamespace.find(({ metadata }) => metadata.name === name));
  }

  #isProvisioned(claim: PersistentVolumeClaim): boolean {
    const storageClass = this.#world.all(storageClasses).find(({ metadata }) => metadata.name === classOf(claim));
    return storageClass !== undefined && storageClass.provisioner !== noProvisioner;
  }

  /** As the scheduler does, for a class with WaitForFirstConsumer. */
  async #selectNode({ metadata }: PersistentVolumeClaim, node: string): Promise<void> {
    if (metadata.annotations?.[volumeAnnotations.selectedNode]) return;
    const patch = { metadata: { annotations: { [volumeAnnotations.selectedNode]: node } } };
    await this.#client.patch(persistentVolumeClaims, metadata, 'application/merge-patch+json', patch);
  }
}
