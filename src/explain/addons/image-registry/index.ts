// Warns about containers that run an older image than the one that their tag refers to in the registry.

import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { localhostPortOf, serviceOnLocalhost } from '../../../kubernetes/api/localhost-service.ts';
import { parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import { type Cause, defineCauses } from '../../causes/cause.ts';
import { type Restart, restartAdvice } from '../../causes/restart.ts';
import { type ClusterReader, inspectContainer } from '../../cluster-reader.ts';
import { localImage } from '../../diagnose/pods/changed-images.ts';
import { restartPods, setImageCommand } from '../../diagnose/workloads/pod-replacement.ts';
import { code, formatList } from '../../explanation.ts';
import { field, record } from '../../observation.ts';
import type { AddonDiagnoses } from '../registry.ts';

const shortDigestDigits = 12;
const short = (digest: string) => digest.slice(0, 'sha256:'.length + shortDigestDigits);

interface MovedTag {
  image: string;
  /** The digest in the registry, if it could be read. */
  current: string | undefined;
  running: { digest: string; node: string }[];
}

/** "sha256:0123456789ab on node-1; sha256:ba9876543210 on node-2". */
function describeDigests(running: MovedTag['running']): string {
  const parts: string[] = [];
  for (const [digest, users] of Map.groupBy(running, (each) => each.digest)) {
    parts.push(`${short(digest)} on ${formatList([...new Set(users.map(({ node }) => node))])}`);
  }
  return parts.join('; ');
}

const describeMove = ({ image, current, running }: MovedTag) =>
  current
    ? `The tag ${code(image)} has moved to ${short(current)} in the registry, but what runs is still ${describeDigests(running)}.`
    : `The tag ${code(image)} has moved, so its pods run different images: ${describeDigests(running)}.`;

export const registryCauses = defineCauses({
  registryLacksRebuild: ({ image }: { image: string }) => ({
    text: `The image ${code(image)} was rebuilt but not pushed, so the registry and the pods still have the old one.`,
    advice: { text: 'Push it, then check again.', command: `docker push ${image}` },
  }),
  registryTagIsCached: ({ command, ...tag }: MovedTag & { command: string | undefined }) => ({
    text: `${describeMove(tag)} Unless imagePullPolicy is Always, a node keeps using its copy, also for new pods.`,
    advice: { text: 'Push each build under a new tag, or name the image by its digest.', ...(command && { command }) },
  }),
  registryTagAwaitsRestart: ({ restart, ...tag }: MovedTag & { restart: Restart }) => ({
    text: `${describeMove(tag)} imagePullPolicy: Always resolves a tag only when a container starts.`,
    advice: restartAdvice(restart),
  }),
});

/** Undefined if the registry is down or requires a login. */
async function digestInRegistry(reader: ClusterReader, image: string): Promise<string | undefined> {
  const parsed = parseImageReference(image);
  const port = localhostPortOf(image) ?? 0;
  const service = serviceOnLocalhost(await reader.list<Service>('Service'), port);
  if (!service || 'error' in parsed) return undefined;
  const { namespace, name } = service.metadata;
  const headers = await reader.head?.(
    `/api/v1/namespaces/${namespace}/services/${name}:${port}/proxy/v2/${parsed.path}/manifests/${parsed.tag}`,
    'application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json',
  );
  return headers?.get('docker-content-digest') ?? undefined;
}

/** The running containers that name an image in the registry by its tag. */
function* taggedContainers(pods: readonly Pod[]) {
  for (const pod of pods) {
    for (const { name, image = '', imagePullPolicy } of pod.spec.containers) {
      const { state, imageID = '' } = pod.status?.containerStatuses?.find((each) => each.name === name) ?? {};
      const [, digest] = imageID.split('@');
      const isTagged = localhostPortOf(image) && localhostPortOf(imageID) && !image.includes('@');
      const isRunning = state?.running && !pod.metadata.deletionTimestamp;
      if (isTagged && isRunning && digest) yield { pod, name, image, digest, imagePullPolicy };
    }
  }
}

/** Detects an image that was rebuilt but not pushed, for a container that runs what the registry has. */
async function unpushed(reader: ClusterReader, pod: Pod, container: string, image: string): Promise<Cause[]> {
  const local = await localImage(reader, pod, image);
  const running = local && (await inspectContainer(reader, pod, container))?.image;
  if (!running || running.id === local.id || (local.created ?? 0) < (running.created ?? 0)) return [];
  const ids = record(pod, `Its container runs ${short(running.id)}, and the last build is ${short(local.id)}.`);
  return [registryCauses.registryLacksRebuild({ instance: image, image, evidence: [ids] })];
}

async function staleTag(reader: ClusterReader, pods: readonly Pod[], image: string): Promise<Cause[]> {
  const users = [...taggedContainers(pods)].filter((each) => each.image === image);
  const current = await digestInRegistry(reader, image);
  const stale = users.filter(({ digest }) => digest !== current);
  const { pod, name } = stale[0] ?? users[0]!;
  if (current && stale.length === 0) return unpushed(reader, pod, name, image);
  if (!current && users.every(({ digest }) => digest === users[0]?.digest)) return [];

  const status = pod.status?.containerStatuses?.find((each) => each.name === name);
  const imageId = field(pod, `status.containerStatuses[${name}].imageID`, status?.imageID);
  const running = stale.map(({ digest, pod }) => ({ digest, node: pod.spec.nodeName ?? '' }));
  const tag = { instance: image, evidence: [imageId], image, current, running };
  if (stale.some(({ imagePullPolicy }) => imagePullPolicy !== 'Always')) {
    const command = current && (await setImageCommand(reader, pod, name, `${image}@${current}`));
    return [registryCauses.registryTagIsCached({ ...tag, command })];
  }
  const stalePods = stale.map(({ pod }) => pod);
  return [registryCauses.registryTagAwaitsRestart({ ...tag, restart: await restartPods(reader, stalePods) })];
}

async function staleTags(reader: ClusterReader, pods: readonly Pod[]): Promise<Cause[]> {
  const images = new Set(Array.from(taggedContainers(pods), ({ image }) => image));
  return (await Promise.all([...images].map((image) => staleTag(reader, pods, image)))).flat();
}

export const diagnoses: AddonDiagnoses = { byKind: {}, rules: { runningPods: [staleTags] } };
