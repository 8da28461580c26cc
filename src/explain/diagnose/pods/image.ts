// Diagnoses a container that does not get its image.

import { loadModule } from '../../../base/env/load-module.ts';
import { editDistance } from '../../../base/lib/edit-distance.ts';
import { dockerNodes, isDockerNode } from '../../../kubernetes/api/docker-nodes.ts';
import { emulationOff, emulatorUnavailable } from '../../../kubernetes/api/emulation.ts';
import type { Node, Service } from '../../../kubernetes/api/generated/types.ts';
import { localhostLabel, localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import { parseImageAdvice } from '../../../kubernetes/api/node-messages.ts';
import { dockerHubPrefix } from '../../../kubernetes/cri/image-reference.ts';
import { type Cause, causedBy } from '../../causes/cause.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import { closestMatch, code, type Explanation } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { findSimilarObjects } from '../../similar-objects.ts';
import { describeNextPull } from './change-causes.ts';
import { familiarName, latestImage, localImage } from './changed-images.ts';
import { explainStalePull } from './changed-inputs.ts';
import type { ContainerOf } from './container.ts';
import { imageCauses, imageSubject } from './image-causes.ts';
import { correction, imageIn } from './image-location.ts';
import { containerField, inContainer } from './pod-fields.ts';
import { classifyPullError, type PullError, pullBackoffMs } from './pull-errors.ts';

const floatTag = /:\d(?:\.\d+)?e\+\d+$/;

/** Undefined unless the container waits for its image. */
export async function explainImage(
  reader: ClusterReader,
  of: ContainerOf,
  reason: string,
  message: string,
): Promise<Explanation | undefined> {
  const stale = /^(?:ErrImage|ImagePull)/.test(reason) && (await explainStalePull(reader, of, message));
  if (stale) return stale;
  const located = imageIn(of, message);
  const showing = (path: 'image' | 'imagePullPolicy') => ({
    ...located,
    ...locatedAt(containerField(of, path, of.spec[path]), ...located.evidence),
  });
  if (message.includes(emulationOff)) {
    const slow = `Large programs, such as Python or Node.js, take minutes to start under emulation. Run those on ${dockerNodes}.`;
    return { ...stuckOn(imageCauses.imageNeedsEmulation(located)), facts: [slow] };
  }
  if (message.includes(emulatorUnavailable)) return stuckOn(imageCauses.emulatorNotStarted(located));
  if (reason === 'ErrImageNeverPull') return stuckOn(imageCauses.imagePullForbidden(showing('imagePullPolicy')));
  if (reason === 'InvalidImageName') {
    const invalid = floatTag.test(located.image) ? imageCauses.imageTagIsFloat : imageCauses.imageReferenceInvalid;
    return stuckOn(invalid(showing('image')));
  }
  return reason === 'ErrImagePull' || reason === 'ImagePullBackOff' ? explainPull(reader, of, message) : undefined;
}

const isRegistry = ({ metadata }: Service) => metadata.labels?.[localhostLabel] === 'true';

export async function explainPull(reader: ClusterReader, of: ContainerOf, message: string): Promise<Explanation> {
  const { pod } = of;
  const located = imageIn(of, message);
  const { image } = located;
  const nextPull = describeNextPull(pullBackoffMs(reader, pod));
  if (message.includes('the image is not built yet')) {
    const sentence = `The image ${code(image)} is not built yet. \`npm start\` builds it in the background. ${nextPull}`;
    return { state: 'waiting', sentence };
  }
  if (message.includes('the image is not built')) return stuckOn(imageCauses.bundledImageBuildFailed(located));

  const isOnDocker = isDockerNode(await find<Node>(reader, { kind: 'Node', name: pod.spec.nodeName ?? '' }));
  if (!isOnDocker && (localhostPortOf(image) || (await reader.list<Service>('Service')).some(isRegistry))) {
    const { explainLocalPull } = await loadModule(() => import('./local-registry.ts'));
    const why = await explainLocalPull(reader, of, message);
    if (why) return why;
  }

  const secrets = await missingSecrets(reader, of);
  const incidental = secrets.map((each): Cause => ({ ...each, relevance: 'incidental' }));
  const why = { state: 'stuck', sentence: '', facts: [nextPull] } as const;
  const built =
    isOnDocker || (await localImage(reader, pod, image)) ? undefined : await latestImage(reader, pod, image);
  const error = classifyPullError(message, { isBuiltHere: Boolean(built) });
  if (!error) {
    const sentence = `${imageSubject(located)} cannot be pulled.`;
    return { ...why, sentence, findings: incidental, observations: located.evidence };
  }

  const builtName = built && mayBeRenamed(error) && familiarName(built.name);
  const meant = builtName || (await misspeltImage(reader, image, message, error, isOnDocker));
  const deeper = error.type === 'denied' ? [...secrets] : [];
  if (meant) {
    const corrected = await correction(reader, of, image, meant);
    deeper.unshift(
      imageCauses.imageMisnamed({ ...inContainer(of, 'image'), ...corrected, isBuilt: Boolean(built), isOnDocker }),
    );
  }
  const failed = deeper.reduce(causedBy, imageCauses.imagePullFailed({ ...located, error, isOnDocker }));
  return { ...why, findings: [failed, ...incidental] };
}

const mayBeRenamed = ({ type }: PullError) => type !== 'blocked' && type !== 'platform';

/** The known image that this one is a typo of. */
async function misspeltImage(
  reader: ClusterReader,
  image: string,
  message: string,
  { type }: PullError,
  isOnDocker: boolean,
) {
  // A private image may well exist. An engine without a connection cannot tell that a name is wrong.
  const suspicious = isOnDocker ? ['notFound', 'denied', 'unreachable'] : ['notFound', 'noEgress', 'unsupported'];
  if (type !== 'unprovided' && !suspicious.includes(type)) return undefined;
  const [name = '', tag] = image.split(/:(?!.*\/)/);
  const repositoryOf = (each: string) => each.replace(dockerHubPrefix, '').split(/[:@]/)[0] ?? '';
  const onNodes = (await reader.list<Node>('Node'))
    .flatMap(({ status }) => status?.images ?? [])
    .flatMap(({ names }) => names ?? []);
  const advice = parseImageAdvice(message);
  const advised = advice && 'image' in advice ? advice.image : undefined;
  const similar =
    advice && !isOnDocker ? advised : (advised ?? closestMatch(repositoryOf(name), onNodes.map(repositoryOf)));
  if (!similar || similar === repositoryOf(name)) return undefined;
  // A name that differs by more, as `mynode` does from `node`, may well be that of the user's own image.
  const [written = '', known = ''] = [name, similar].map((each) => each.split('/').at(-1));
  if (editDistance(written, known, { transpositions: true }) > 1) return undefined;
  return tag ? `${similar}:${tag}` : similar;
}

async function missingSecrets(reader: ClusterReader, { pod }: ContainerOf): Promise<Cause[]> {
  const found: Cause[] = [];
  for (const { name = '' } of pod.spec.imagePullSecrets ?? []) {
    const key = { kind: 'Secret', namespace: pod.metadata.namespace, name };
    if ((await find(reader, key)) || reader.unread?.has('Secret')) continue;
    const reference = locatedAt(field(pod, `spec.imagePullSecrets[${name}]`, { name }));
    found.push(imageCauses.pullSecretMissing({ ...reference, name, similar: await findSimilarObjects(reader, key) }));
  }
  return found;
}
