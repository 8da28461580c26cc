// Compares the image that a container runs with those that have been built or loaded since.

import type { Container, Pod, ReplicaSet } from '../../../kubernetes/api/generated/types.ts';
import { localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import { dockerHubPrefix } from '../../../kubernetes/cri/image-reference.ts';
import type { Cause } from '../../causes/cause.ts';
import { type ClusterReader, inspectContainer, keyOf } from '../../cluster-reader.ts';
import { type ChangeObservation, locatedAt, record } from '../../observation.ts';
import { restartPods, setImageCommand } from '../workloads/pod-replacement.ts';
import { templateOf, workloadsOf } from '../workloads/pod-template.ts';
import { editedSource } from './build-sources.ts';
import { changeCauses } from './change-causes.ts';
import { containerField, inContainer } from './pod-fields.ts';

export const familiarName = (image = '') => image.replace(dockerHubPrefix, '').replace(/:latest$/, '');
const repositoryOf = (image = '') => familiarName(image).replace(/:[\w.-]+$/, '');

/** The image that was built, tagged or loaded here under this name. */
export const localImage = async (reader: ClusterReader, pod: Pod, image = '') =>
  (await reader.localImages(pod))?.find(({ name }) => familiarName(name) === familiarName(image));

/** The latest image that was built, tagged or loaded here under this name, with any tag. */
export const latestImage = async (reader: ClusterReader, pod: Pod, image = '') =>
  ((await reader.localImages(pod)) ?? [])
    .filter(({ name }) => repositoryOf(name) === repositoryOf(image))
    .sort((a, b) => (b.created ?? 0) - (a.created ?? 0))[0];

/** Undefined unless the container's next start gets another image than its last one did. */
export async function rebuiltImage(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
): Promise<ChangeObservation | undefined> {
  const { name, image = '' } = spec;
  if (localhostPortOf(image)) return undefined;
  const local = await localImage(reader, pod, image);
  const running = local && (await inspectContainer(reader, pod, name))?.image;
  if (!running || running.id === local.id) return undefined;
  const path = `the image ID of ${familiarName(image)}`;
  return { type: 'change', object: keyOf(pod), path, before: running.id, after: local.id, time: local.created };
}

/** A later build under another tag, made after the workload was created, that nothing has ever used. */
async function unusedTag(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  created: number,
): Promise<Cause | undefined> {
  const owner = (await workloadsOf(reader, pod)).at(-1);
  const { metadata } = owner ?? pod;
  const latest = await latestImage(reader, pod, spec.image);
  if (!latest?.created || latest.created <= Math.max(created, Date.parse(metadata.creationTimestamp ?? ''))) {
    return undefined;
  }
  const specs = [
    owner && templateOf(owner),
    ...(await reader.list<Pod>('Pod')).map(({ spec }) => spec),
    ...(await reader.list<ReplicaSet>('ReplicaSet')).map(({ spec }) => spec?.template?.spec),
  ];
  const name = familiarName(latest.name);
  const containers = specs.flatMap((each) => [...(each?.containers ?? []), ...(each?.initContainers ?? [])]);
  if (containers.some(({ image }) => familiarName(image) === name)) return undefined;
  const tagged = latest.name.replace(dockerHubPrefix, '');
  const build = record(undefined, `${tagged} has the image ID ${latest.id}.`, 'docker images --no-trunc');
  return changeCauses.podRunsEarlierTag({
    ...locatedAt(containerField({ pod, spec }, 'image', spec.image), build),
    image: spec.image ?? '',
    later: tagged,
    setImage: await setImageCommand(reader, pod, spec.name, tagged),
  });
}

/** Why the pod does not run the user's latest code. */
export async function changedImage(reader: ClusterReader, pod: Pod): Promise<Cause | undefined> {
  for (const spec of pod.spec.containers) {
    const local = await localImage(reader, pod, spec.image);
    if (!local) continue;
    const stale = {
      ...inContainer({ pod, spec }, 'image'),
      image: spec.image ?? '',
      restart: await restartPods(reader, [pod]),
    };
    const edited = await editedSource(local.id);
    if (edited) {
      const { path, command: build } = edited;
      const evidence = [record(undefined, `${path} differs from the copy in the image ${local.id}.`)];
      return changeCauses.podRunsUnbuiltSource({
        ...stale,
        evidence,
        path,
        build,
        needsPush: Boolean(localhostPortOf(local.name)),
      });
    }
    const rebuilt = await rebuiltImage(reader, pod, spec);
    if (rebuilt) return changeCauses.podRunsReplacedImage({ ...stale, evidence: [rebuilt] });
    const unused = await unusedTag(reader, pod, spec, local.created ?? 0);
    if (unused) return unused;
  }
  return undefined;
}
