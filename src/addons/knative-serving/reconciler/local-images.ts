// Warns about Revisions whose image is in no registry. Upstream resolves every tag to a digest, and fails for those.

import { localImageReason, portabilityInterval, portabilityReason } from '../../../kubernetes/api/portability.ts';
import { events, namespacedKey, pods } from '../../../kubernetes/client/index.ts';
import { parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import { labelKeys } from '../api/names.ts';
import { revisions } from '../api/resources.ts';
import type { ServingContext } from './reconciler.ts';

/** Matches the name in a field path such as "spec.containers{app}". */
const containerInFieldPath = /\{(?<container>.*)\}/;

function needsResolving(image: string, skipped: string): boolean {
  const parsed = parseImageReference(image);
  if ('error' in parsed || parsed.digest) return false;
  const registry = parsed.domain === 'docker.io' ? 'index.docker.io' : parsed.domain;
  return !skipped.split(',').some((each) => each.trim() === registry);
}

export function addLocalImageController({ informers, config, controller, recorder }: ServingContext): void {
  const revisionInformer = informers.of(revisions);
  // The revision controller adds the index 'revision' to this informer.
  const podInformer = informers.of(pods, { labelSelector: labelKeys.revisionUid });
  const eventInformer = informers.of(events, { fieldSelector: `reason=${localImageReason}` });
  /** The names of the containers with a local image, by Revision. They outlast the pods and their Events. */
  const localContainers = new Map<string, Set<string>>();

  controller('local-image-controller', async (key) => {
    const revision = revisionInformer.lister.getByKey(key);
    if (!revision) return void localContainers.delete(key);
    const { containers, initContainers = [] } = revision.spec;
    const skipped = config.deployment['registries-skipping-tag-resolving'];
    const unresolvable = [...initContainers, ...containers].filter(
      ({ name, image = '' }) => localContainers.get(key)?.has(name) && needsResolving(image, skipped),
    );
    if (unresolvable.length === 0) return;
    // A Revision is immutable, so one that no Route uses has already been replaced.
    const isReplaced = revision.metadata.labels?.[labelKeys.routingState] === 'reserve';
    const ownPods = podInformer.lister.byIndex('revision', revision.metadata.uid ?? '');
    const objectsToWarn = isReplaced ? [] : [revision, ...ownPods];
    for (const object of objectsToWarn)
      for (const { image } of unresolvable)
        recorder.event(
          object,
          'Warning',
          portabilityReason,
          `Image "${image}" was built or loaded here. Real Knative asks the registry for its digest, whatever the imagePullPolicy, and the Revision fails with ContainerMissing, "failed to resolve image to digest". Push the image, or tag it with a name that starts with dev.local/.`,
        );
    return { requeueAfterMs: portabilityInterval };
  }).watch(eventInformer, ({ involvedObject: { namespace, name = '', fieldPath = '' } }) => {
    const revision = podInformer.lister.get(namespace, name)?.metadata.labels?.[labelKeys.revision];
    if (!revision) return [];
    const key = namespacedKey(namespace, revision);
    const { container = '' } = containerInFieldPath.exec(fieldPath)?.groups ?? {};
    localContainers.set(key, new Set(localContainers.get(key)).add(container));
    return [key];
  });
}
