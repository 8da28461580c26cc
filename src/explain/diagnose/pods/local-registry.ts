// Diagnoses failed pulls from a registry on the nodes' localhost.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { Secret, Service } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { localhostPortOf, serviceOnLocalhost } from '../../../kubernetes/api/localhost-service.ts';
import { parseImageAdvice } from '../../../kubernetes/api/node-messages.ts';
import type { Cause } from '../../causes/cause.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import type { Explanation } from '../../explanation.ts';
import { field, record } from '../../observation.ts';
import { findSimilarObjects } from '../../similar-objects.ts';
import { selectedPods } from '../network/service-selector.ts';
import { awaitingRetry } from './changed-inputs.ts';
import type { ContainerOf } from './container.ts';
import { imageCauses, imageSubject, tagsCommand } from './image-causes.ts';
import { correction, imageIn } from './image-location.ts';
import { findPushedImage } from './pushed-images.ts';

type Pull = ReturnType<typeof imageIn> & { host: string };

function serversOf(secret: Secret | undefined): string[] {
  const config = attempt(() => JSON.parse(textOfBase64(secret?.data?.['.dockerconfigjson'] ?? '')));
  return Object.keys(config?.auths ?? {});
}

async function credentials(reader: ClusterReader, { pod }: ContainerOf, pull: Pull, wereSent: boolean): Promise<Cause> {
  const names = (pod.spec.imagePullSecrets ?? []).flatMap(({ name }) => name ?? []);
  const evidence = [...pull.evidence, field(pod, 'spec.imagePullSecrets', pod.spec.imagePullSecrets)];
  const secretKey = (name: string) => ({ kind: 'Secret', namespace: pod.metadata.namespace, name });
  const about = (name: string) => ({ ...pull, evidence, secret: secretKey(name) });
  if (!names[0]) return imageCauses.pullSecretsUnset(about('regcred'));

  const secrets = await Promise.all(names.map((name) => find<Secret>(reader, secretKey(name))));
  const matching = secrets.find((secret) => serversOf(secret).some((server) => server.includes(pull.host)));
  const used = about(matching?.metadata.name ?? names[0]);
  // The pod's other Secrets may be for other registries.
  const mistyped = (matching ? [matching] : secrets).find(
    (each) => each && !each.type?.startsWith('kubernetes.io/docker'),
  );
  if (wereSent && !mistyped) return imageCauses.pullSecretRejected(used);

  const absent = !matching && !reader.unread?.has('Secret') && names.find((_, i) => !secrets[i]);
  if (absent)
    return imageCauses.pullSecretNeeded({
      ...about(absent),
      similar: await findSimilarObjects(reader, secretKey(absent)),
    });
  if (mistyped) return imageCauses.pullSecretMistyped({ ...about(mistyped.metadata.name), secretType: mistyped.type });
  const servers = matching ? [] : secrets.flatMap(serversOf);
  return servers.length > 0
    ? imageCauses.pullSecretForOtherServer({ ...used, servers })
    : imageCauses.pullSecretUnused(used);
}

const addonRegistryPort = 5000;
const credentialsRequired = /(?:no basic auth credentials|401 Unauthorized)$/;
const requestError = /failed to do request[^()]*$/;
const notFoundError = /failed to resolve reference .*: not found$/;
const unknownImageOrHost = /: not found$|no such host/;
const platformOrAccessError = /no match for platform|denied|unauthorized/i;
const noRegistryError = /failed to resolve reference .*(: not found \(|refused|--allow)/;

/** Undefined for errors that have nothing to do with a registry on localhost. */
export async function explainLocalPull(
  reader: ClusterReader,
  of: ContainerOf,
  message: string,
): Promise<Explanation | undefined> {
  const located = imageIn(of, message);
  const { image } = located;
  // A wrong host fails in the same ways as a missing image, or with a note on bundled images in parentheses.
  const isMissing =
    (unknownImageOrHost.test(message) || parseImageAdvice(message)) && !platformOrAccessError.test(message);
  const pushed = isMissing && (await findPushedImage(reader, image));
  if (pushed === image) {
    const sentence = `${imageSubject(located)} was missing at the last attempt, but the registry has it now.`;
    return awaitingRetry(reader, of.pod, sentence, 'pull');
  }
  if (pushed) {
    const evidence = [...located.evidence, record(undefined, `The registry has ${pushed}.`, tagsCommand(pushed))];
    return stuckOn(
      imageCauses.imagePushedUnderOtherName({ ...located, evidence, ...(await correction(reader, of, image, pushed)) }),
    );
  }

  const port = localhostPortOf(image);
  if (!port) return undefined;
  const pull = { ...located, host: image.replace(/\/.*/, '') };
  if (credentialsRequired.test(message))
    return stuckOn(await credentials(reader, of, pull, message.endsWith('Unauthorized')));
  if (requestError.test(message)) {
    const service = serviceOnLocalhost(await reader.list<Service>('Service'), port);
    const hasNoReadyPod = service !== undefined && !(await selectedPods(reader, service)).some(isReady);
    return stuckOn(imageCauses.localRegistrySilent({ ...pull, service: service && keyOf(service), hasNoReadyPod }));
  }
  if (notFoundError.test(message))
    return stuckOn(image.includes('@') ? imageCauses.imageDigestUnknown(pull) : imageCauses.imageNotPushed(pull));
  const hasNoRegistry = noRegistryError.test(message) && !message.includes('no match for platform');
  return hasNoRegistry && port === addonRegistryPort ? stuckOn(imageCauses.localRegistryAbsent(pull)) : undefined;
}
