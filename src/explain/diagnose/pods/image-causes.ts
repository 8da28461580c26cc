// The causes for which a container does not get its image.

import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { dockerNodes } from '../../../kubernetes/api/docker-nodes.ts';
import { emulationName } from '../../../kubernetes/api/emulation.ts';
import { browserOffline } from '../../../kubernetes/api/node-messages.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, type Fix, namespaceFlag, type ObjectKey, sentence } from '../../explanation.ts';
import { type SimilarObjects, withSimilar } from '../../similar-objects.ts';
import { type InContainer, whoIs } from './pod-fields.ts';
import type { PullError } from './pull-errors.ts';

type OfImage = InContainer & { image: string };

export const imageSubject = ({ container, image }: OfImage): string =>
  `${container ? `${whoIs({ container })}'s` : 'Its'} image ${code(image)}`;

const outside = (text: string, command?: string): Fix => ({ text, ...(command && { command }), outsidePod: true });

const cannotPull = (cause: OfImage, reason: string, advice?: string | Fix) => ({
  text: `${imageSubject(cause)} cannot be pulled: ${sentence(reason)}`,
  advice,
});

const substitute =
  "The cluster's `imageMap` can run another image under this name, and a teacher can supply it as a course image.";
const elsewhere = `${substitute} An image that this page cannot pull or run works on ${dockerNodes}.`;
const buildHere =
  "Nodes do not see images built on your computer: push yours to a registry or, for the nodes of this page, run `docker build` in its terminal or drop the image's `docker save` archive on the page.";
const buildOnEngine =
  'If you build it yourself, tag it with exactly this name: the node uses the images of its Docker Engine, and needs no push or load.';
const checkCredentials = 'Correct the name or, if the image is private, its imagePullSecrets';

type FailedPull = OfImage & { error: PullError; isOnDocker: boolean };

function describePullError({ error: { type, quote = '' }, image, isOnDocker }: FailedPull): [string, (string | Fix)?] {
  const reasons: Record<PullError['type'], [string, (string | Fix)?]> = {
    blocked: [
      'you denied this sandbox access to its registry',
      outside('To decide again, choose Ask again for that host in Menu > Sandboxes.'),
    ],
    platform: isOnDocker
      ? [
          "it has no build for the node's architecture",
          {
            text: 'Use an image that has one, or build it yourself.',
            command: 'kubectl get nodes -L kubernetes.io/arch',
          },
        ]
      : [
          'it has no build for these nodes, which are linux/386',
          `Use an image with a 386 or amd64 build, or run it on ${dockerNodes}. ${substitute}`,
        ],
    offline: [
      `it is not saved for offline use, and ${browserOffline}`,
      outside("Reconnect. To save a path's images beforehand, choose Learn > Use offline."),
    ],
    unknownTag: [
      quote,
      "Correct the tag. If its registry does have that tag, the cluster's `imageMap` can run another image in its place.",
    ],
    unsupported: [quote, `Use another image or tag. ${elsewhere}`],
    noEgress: [
      'it is not a bundled image, and this page cannot reach its registry',
      `Correct the name or tag, if it is wrong. ${buildHere} ${elsewhere}`,
    ],
    tooLarge: ["it exceeds the page's image size limit"],
    transfer: [code(quote)],
    notRegistry: ['the response was not that of a registry'],
    status: [`its registry responded with status ${quote}`],
    denied: ['its registry requires credentials, or has no such image', `${checkCredentials}. ${buildHere}`],
    unprovided: ['its registry did not provide it'],
    noToken: ['its registry issued no token'],
    unreachable: ['its registry is unreachable'],
    notFound: [
      `there is no image of this name${/:[^/]*$/.test(image) ? ' and tag' : ''}`,
      `Correct the name or tag, if it is wrong. ${buildHere} ${elsewhere}`,
    ],
  };
  if (!isOnDocker || type === 'platform') return reasons[type];
  const remedy = type === 'denied' ? `${checkCredentials}, or run \`docker login\`` : 'Try `docker pull` with it';
  return [reasons[type][0], `${remedy} on your computer. ${buildOnEngine}`];
}

export const enableEmulation = outside('Turn on emulation, which is slow.', `addons enable ${emulationName}`);

/** `setImage` is absent where the image cannot be changed in place. */
type Correction = { meant: string; setImage: string | undefined };
const useImage = (text: string, { setImage }: Correction) => (setImage ? outside(text, setImage) : text);

type OfRegistry = OfImage & { host: string };
type OfSecret = OfRegistry & { secret: ObjectKey };

const createSecret = ({ secret, host }: OfSecret) =>
  `kubectl create secret docker-registry ${shellQuote(secret.name)}${namespaceFlag(secret.namespace)} --docker-server=${host} --docker-username=USER --docker-password=PASSWORD`;
const replaceSecret = (cause: OfSecret) => `${createSecret(cause)} --dry-run=client -o yaml | kubectl apply -f -`;
const needsCredentials = (cause: OfSecret, lack: string, advice: Fix) =>
  cannotPull(cause, `the registry requires credentials, and ${lack}`, advice);

export function tagsCommand(image: string): string {
  const { host, path } = /^(?<host>[^/]*)\/(?<path>[^:@]*)/.exec(image)?.groups ?? {};
  return `curl ${host}/v2/${path}/tags/list`;
}

export const imageCauses = defineCauses({
  imagePullFailed: (cause: FailedPull) => cannotPull(cause, ...describePullError(cause)),
  imageMisnamed(cause: Correction & { isBuilt: boolean; isOnDocker: boolean }) {
    const alternative = cause.isOnDocker
      ? `if you meant it. ${buildOnEngine}`
      : `or ${cause.isBuilt ? 'build' : 'supply'} the one that the pod names.`;
    return {
      text: `Did you mean ${code(cause.meant)}${cause.isBuilt ? ', which was built or loaded here' : ''}?`,
      advice: useImage(`Use that image, ${alternative}`, cause),
    };
  },
  pullSecretMissing: ({ name, similar }: { name: string; similar: SimilarObjects }) =>
    withSimilar(`Its imagePullSecret ${code(name)} does not exist in its namespace.`, similar),
  bundledImageBuildFailed: ({ image }: OfImage) => ({
    text: `The build of the image ${code(image)} failed.`,
    advice: outside('Read the output of `npm start`; the next start tries again.'),
  }),
  imageReferenceInvalid: ({ image }: OfImage) => ({
    text: `${code(image)} is not a valid image reference.`,
    advice: 'Use [REGISTRY/]NAME[:TAG]: a lowercase name without a scheme, spaces or variables.',
  }),
  imageTagIsFloat: ({ image }: OfImage) => ({
    text: `${code(image)} is not a valid image reference: its tag is a number that was printed as a float.`,
    advice: 'Quote the tag where it is set, such as in a values file, or pass it with --set-string.',
  }),
  imagePullForbidden: ({ image }: OfImage) => ({
    text: `The image ${code(image)} is not on the node, and imagePullPolicy Never forbids pulling it.`,
    advice: 'Use imagePullPolicy: IfNotPresent, or give the node an image of exactly that name and tag.',
  }),
  imageAwaitsApproval: () => ({
    text: "Its image is on a host that needs your approval, because this sandbox's content came from someone else.",
    advice: outside('Choose Allow or Deny at the top of the page.'),
  }),
  // Its words are short, so that its Run button stays visible in a window of little height.
  imageNeedsEmulation: (cause: OfImage) => ({
    text: `${imageSubject(cause)} needs amd64 emulation.`,
    advice: enableEmulation,
  }),
  emulatorNotStarted: (cause: OfImage) => ({
    text: `${imageSubject(cause)} needs the amd64 emulator, which the node could not download or start.`,
    advice: outside("Check the connection to this page's server. The emulator is downloaded only once."),
    recovery: 'The kubelet retries every 10 s.',
  }),

  // A registry on the nodes' localhost
  localRegistryAbsent: (cause: OfRegistry) =>
    cannotPull(
      cause,
      `no registry runs on the node's ${cause.host}, and one on your computer did not supply it`,
      outside('Start one, and push the image.', 'addons enable registry'),
    ),
  localRegistrySilent(cause: OfRegistry & { service: ObjectKey | undefined; hasNoReadyPod: boolean }) {
    const { host, service, hasNoReadyPod } = cause;
    const state = hasNoReadyPod ? 'is down: its Service has no ready pod' : 'did not respond at the last attempt';
    const advice = service
      ? outside('Find out why.', `why service ${service.name}${namespaceFlag(service.namespace)}`)
      : outside('Start it again.');
    return cannotPull(cause, `the registry at ${host} ${state}`, advice);
  },
  imageNotPushed: (cause: OfImage) =>
    cannotPull(
      cause,
      'the registry does not have this name and tag. Building or tagging an image does not push it',
      outside(
        `Push it, or compare its name with those in the registry: ${tagsCommand(cause.image)}`,
        `docker push ${shellQuote(cause.image)}`,
      ),
    ),
  imageDigestUnknown: (cause: OfImage) =>
    cannotPull(
      cause,
      'the repository has no manifest with this digest',
      outside('Use the digest that docker push printed, which is not the image ID.', 'docker images --digests'),
    ),
  imagePushedUnderOtherName: (cause: OfImage & Correction) =>
    cannotPull(
      cause,
      `it was not found. Did you mean ${code(cause.meant)}, which is in the registry?`,
      useImage('Use that name. If you meant another image, push it.', cause),
    ),
  pullSecretsUnset: (cause: OfSecret) =>
    needsCredentials(cause, 'the pod has no imagePullSecrets. The kubelet does not use your docker login', {
      text: "Create a Secret, and list it in the imagePullSecrets of the pod's spec. A ServiceAccount's are added only to pods that are created afterwards.",
      command: createSecret(cause),
    }),
  pullSecretRejected: (cause: OfSecret) =>
    cannotPull(
      cause,
      `the registry rejected the username or password in the imagePullSecret ${code(cause.secret.name)}`,
      outside('Correct them. The kubelet reads the Secret again at its next attempt.', replaceSecret(cause)),
    ),
  pullSecretNeeded: (cause: OfSecret & { similar: SimilarObjects }) =>
    needsCredentials(
      cause,
      withSimilar(
        `the imagePullSecret ${code(cause.secret.name)} does not exist in the pod's namespace.`,
        cause.similar,
      ),
      outside('Create it, or correct the name.', createSecret(cause)),
    ),
  // A Secret's type is immutable, so applying a corrected one would fail.
  pullSecretMistyped: (cause: OfSecret & { secretType: string | undefined }) =>
    needsCredentials(
      cause,
      `the Secret ${code(cause.secret.name)} has the type ${cause.secretType}, not kubernetes.io/dockerconfigjson`,
      outside('Delete it and create it again.', createSecret(cause)),
    ),
  pullSecretForOtherServer: (cause: OfSecret & { servers: string[] }) =>
    needsCredentials(
      cause,
      `the pod's imagePullSecrets have them only for ${cause.servers.map(code).join(', ')}`,
      outside(
        `The server must be ${cause.host}, as in the image's name. Replace the Secret or, if you still need its credentials, create another and list both.`,
        replaceSecret(cause),
      ),
    ),
  pullSecretUnused: (cause: OfSecret) =>
    needsCredentials(
      cause,
      `at the last attempt the imagePullSecret ${code(cause.secret.name)} had none for ${cause.host}`,
      outside('If you have just corrected it, wait for the next attempt, or replace the pod.', replaceSecret(cause)),
    ),
});
