// Relates a Service's pods to the workloads that created them, to tell a canary or a rollout from a selector that is
// too broad.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, ownersOf } from '../../cluster-reader.ts';
import type { Explanation, ObjectKey } from '../../explanation.ts';
import { field } from '../../observation.ts';
import { type ClosedPort, declaredPorts } from './listeners.ts';
import { defectIn, labelsField, selectorField } from './observations.ts';
import { type Selection, serviceCauses } from './service-causes.ts';

interface ClosedEndpoint {
  pod: Pod;
  cause: ClosedPort['cause'];
}

/** The pod itself if it has no controller. */
async function workloadOf(reader: ClusterReader, pod: Pod): Promise<ObjectKey> {
  const owner = (await ownersOf(reader, pod)).at(-1);
  return { kind: owner?.kind ?? 'Pod', name: (owner ?? pod).metadata.name };
}

const idOf = ({ kind, name }: ObjectKey) => `${kind}/${name}`;

async function selectionOf(reader: ClusterReader, { spec }: Service, pods: readonly Pod[]): Promise<Selection> {
  const workloads = await Promise.all(pods.map((pod) => workloadOf(reader, pod)));
  return {
    selector: spec.selector ?? {},
    workloads: [...new Map(workloads.map((each) => [idOf(each), each])).values()],
  };
}

const tagOrDigest = /[:@][^/]*$/;
const imageName = ({ spec }: Pod) => spec.containers[0]?.image?.replace(tagOrDigest, '') ?? '';

/** Versions of one application may have images of different names. */
function isSameApplication(a: Pod, b: Pod): boolean {
  const first = a.metadata.labels ?? {};
  const second = b.metadata.labels ?? {};
  const areVersions = Boolean(first['version'] && second['version']) || first['track'] !== second['track'];
  return imageName(a) === imageName(b) || (areVersions && first['app'] === second['app']);
}

const writableClaims = ({ spec }: Pod): string[] =>
  (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: claim }) => (claim && !claim.readOnly ? claim.claimName : []));

/** A selector that covers different programs, or two installations of a database, which differ in their data. */
export async function mixedApplications(
  reader: ClusterReader,
  service: Service,
  pods: readonly Pod[],
): Promise<Cause | undefined> {
  const selection = await selectionOf(reader, service, pods);
  if (selection.workloads.length < 2) return undefined;
  const shownBy = (path: string, read: (pod: Pod) => unknown) => ({
    ...defectIn(service, selectorField(service), ...pods.map((pod) => field(pod, path, read(pod)))),
    ...selection,
  });
  if (!pods.every((pod) => isSameApplication(pod, pods[0]!))) {
    const place = shownBy('spec.containers[0].image', ({ spec }) => spec.containers[0]?.image);
    const images = [...new Set(pods.map(imageName))];
    return serviceCauses.serviceSelectsOtherImages({ ...place, images, relevance: 'onPath' });
  }

  // The replicas of one workload may share a PVC.
  const owners = await Promise.all(pods.map((pod) => workloadOf(reader, pod)));
  const replicas = Map.groupBy(pods, (_, index) => idOf(owners[index]!));
  const byWorkload = [...replicas.values()].map((each) => [...new Set(each.flatMap(writableClaims))]);
  const claims = byWorkload.flat();
  const areSeparate = byWorkload.every((each) => each.length > 0) && new Set(claims).size === claims.length;
  if (!areSeparate || service.spec.clusterIP === 'None') return undefined;
  const place = shownBy('spec.volumes[*].claimName', writableClaims);
  return serviceCauses.serviceSelectsSeparateData({ ...place, claims, relevance: 'incidental' });
}

/** For a port on which only some pods listen. Undefined if all or none do. */
export async function partlyServed(
  reader: ClusterReader,
  service: Service,
  open: readonly Pod[],
  closed: readonly ClosedEndpoint[],
): Promise<Explanation | undefined> {
  if (!open[0] || !closed[0]) return undefined;
  const { workloads: serving } = await selectionOf(reader, service, open);
  const unrelated: ClosedEndpoint[] = [];
  for (const each of closed) {
    const isServing = serving.map(idOf).includes(idOf(await workloadOf(reader, each.pod)));
    const isStartingPeer = each.cause.starting && open.some((pod) => isSameApplication(pod, each.pod));
    if (!isServing && !isStartingPeer && !declaredPorts(each.pod).includes(each.cause.port)) unrelated.push(each);
  }

  const { pod, cause } = unrelated[0] ?? closed.find((each) => !each.cause.starting) ?? closed[0];
  const transient = unrelated.length === 0 && cause.starting;
  const found = serviceCauses.servicePartlyServed({
    ...defectIn(pod, selectorField(service), labelsField(pod)),
    ...(await selectionOf(reader, service, [...open, ...closed.map((each) => each.pod)])),
    ...(unrelated.length > 0 && { serving }),
    because: { ...cause, isAdviceWithheld: unrelated.length > 0 || transient },
    transient,
    pod: open[0].metadata.name,
    port: cause.port,
  });
  return { state: transient ? 'waiting' : 'stuck', sentence: '', findings: [found] };
}
