// Simulates the scheduler and the kubelets in few writes: a pod is bound, waits for its volumes, becomes ready or
// completes, and is removed after deletion. Each step takes a random time.

import { rfc3339 } from '../../../base/env/clock.ts';
import { pick, type Random } from '../../../base/env/random.ts';
import type { Simulation } from '../../../base/env/simulated/simulation.ts';
import { type Mirror, qualifiedName } from '../../../cluster/in-process/mirror.ts';
import type { Pod, PodStatus } from '../../../kubernetes/api/generated/types.ts';
import {
  attachableName,
  isConflict,
  isNotFound,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type RestClient,
} from '../../../kubernetes/client/index.ts';

export interface Cluster {
  simulation: Simulation;
  random: Random;
  client: RestClient;
  /** Sends the Bindings. Defaults to `client`. */
  scheduler?: RestClient;
  mirror: Mirror;
  /** Waits a random time of at most `max` ms. */
  wait(max: number): Promise<void>;
  until(condition: () => unknown): Promise<unknown>;
  violation(text: string): void;
}

export interface PodBehaviour {
  /** Whether a pod becomes ready or, if it runs to completion, succeeds. */
  succeeds(pod: Pod): boolean;
  /** The longest time from binding to readiness, in ms. */
  startMs?: number;
  /** Called for each new pod, which stays unscheduled until the returned promise has resolved. */
  hold?(pod: Pod): Promise<unknown> | undefined;
}

const merge = 'application/merge-patch+json';
const maxSchedulingMs = 200;
const maxTerminationMs = 3000;
const maxUnmountMs = 20_000;

/** The node that the pod's affinity requires by name, as that of a DaemonSet's pod does. */
const requiredNode = ({ spec }: Pod) =>
  spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms[0]?.matchFields?.[0]
    ?.values?.[0];

export function playNodes(stage: Cluster, { succeeds, startMs = 3000, hold }: PodBehaviour): void {
  const { client, scheduler = client, mirror, random, wait, until, simulation } = stage;
  /** The disks that each pod has mounted or is waiting to mount, by pod UID. */
  const mounted = new Map<string, { node: string; disks: string[] }>();
  let lastHostNumber = 1;

  const current = ({ metadata }: Pod) => {
    const pod = mirror.get(pods, qualifiedName(metadata));
    return pod?.metadata.uid === metadata.uid ? pod : undefined;
  };
  const isWanted = (pod: Pod) => current(pod) !== undefined && !current(pod)?.metadata.deletionTimestamp;
  const report = ({ metadata }: Pod, status: PodStatus) =>
    client.patch(pods, metadata, merge, { metadata: { uid: metadata.uid }, status }, { subresource: 'status' });
  const readiness = (status: string) => [{ type: 'Ready', status, lastTransitionTime: rfc3339(simulation.now()) }];

  /** The pod's disks, with an undefined entry for each PVC that is not bound yet. */
  const disksOf = ({ metadata: { namespace }, spec }: Pod) =>
    (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => {
      if (!persistentVolumeClaim) return [];
      const claim = mirror.get(
        persistentVolumeClaims,
        qualifiedName({ name: persistentVolumeClaim.claimName, namespace }),
      );
      const volume = claim?.status?.phase === 'Bound' && mirror.get(persistentVolumes, claim.spec.volumeName ?? '');
      return [volume ? attachableName(volume) : undefined];
    });

  function reportDisks(name: string): Promise<unknown> {
    const mountsOnNode = [...mounted.values()].filter(({ node }) => node === name);
    const volumesInUse = [...new Set(mountsOnNode.flatMap(({ disks }) => disks))];
    return client.patch(nodes, { name }, merge, { status: { volumesInUse } }, { subresource: 'status' });
  }

  async function mount(pod: Pod, node: string): Promise<void> {
    const disks = disksOf(pod) as string[];
    if (disks.length === 0) return;
    mounted.set(pod.metadata.uid ?? '', { node, disks });
    await reportDisks(node);
    const isAttached = (disk: string) =>
      mirror.get(nodes, node)?.status?.volumesAttached?.some(({ name }) => name === disk);
    await until(() => !isWanted(pod) || disks.every(isAttached));
  }

  async function run(pod: Pod): Promise<void> {
    await (hold?.(pod) ?? wait(maxSchedulingMs));
    await until(() => !isWanted(pod) || !disksOf(pod).includes(undefined));
    const assigned = current(pod)?.spec.nodeName;
    const node = assigned ?? requiredNode(pod) ?? pick(random, mirror.all(nodes)).metadata.name;
    if (!isWanted(pod) || !mirror.get(nodes, node)) return;
    const { name, namespace, uid } = pod.metadata;
    const binding = { metadata: { name, uid }, target: { kind: 'Node', name: node } };
    if (!assigned) await scheduler.request('POST', scheduler.path(pods, namespace, name, 'binding'), { body: binding });
    await mount(pod, node);
    await wait(startMs);
    if (!isWanted(pod) || current(pod)?.status?.phase === 'Failed' || !mirror.get(nodes, node)) return;
    const podIP = `10.244.0.${++lastHostNumber}`;
    if (pod.spec.restartPolicy === 'Always')
      await report(pod, { phase: 'Running', podIP, conditions: readiness(succeeds(pod) ? 'True' : 'False') });
    else await report(pod, { phase: succeeds(pod) ? 'Succeeded' : 'Failed', conditions: readiness('False') });
  }

  async function end(pod: Pod): Promise<void> {
    await wait(maxTerminationMs);
    const { metadata, spec, status } = current(pod) ?? {};
    if (!metadata || !mirror.get(nodes, spec?.nodeName ?? '')) return;
    if (metadata.finalizers && status?.phase === 'Pending') await report(pod, { phase: 'Failed' });
    await client.delete(pods, metadata, { gracePeriodSeconds: 0, preconditions: { uid: metadata.uid } });
  }

  async function unmount({ metadata: { uid = '' } }: Pod): Promise<void> {
    const { node } = mounted.get(uid) ?? {};
    if (node === undefined) return;
    await wait(maxUnmountMs);
    mounted.delete(uid);
    await reportDisks(node);
  }

  function begin(work: Promise<void>): void {
    work.catch((error) => {
      if (!isNotFound(error) && !isConflict(error)) stage.violation(`a node failed: ${error}`);
    });
  }
  mirror.on(pods, (pod, old, gone) => {
    if (gone) begin(unmount(pod));
    else if (!old) begin(run(pod));
    else if (pod.metadata.deletionTimestamp && !old.metadata.deletionTimestamp) begin(end(pod));
  });
}
