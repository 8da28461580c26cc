// Creates a Revision for each generation of a Configuration, and tracks the latest one that is ready.

import { rfc3339 } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import { isControlledBy, newControllerRef, referenceTo } from '../../../kubernetes/client/index.ts';
import { conditionOf, failed, isFailed, isReady, pending, type State, satisfied } from '../api/conditions.ts';
import { annotationKeys, childName, labelKeys } from '../api/names.ts';
import { configurations, revisions } from '../api/resources.ts';
import type { Configuration, Revision } from '../api/types.ts';
import { addReconciler, generationOf, isRejection, labelKey, type ServingContext } from './reconciler.ts';

const creationRetryMs = 10_000;

function makeRevision(configuration: Configuration, now: number): Revision {
  const { name, namespace, uid = '', generation, labels = {}, annotations = {} } = configuration.metadata;
  const { metadata = {}, spec } = configuration.spec.template;
  const serviceLabels = Object.entries(labels).filter(
    ([key]) => key === labelKeys.service || key === labelKeys.serviceUid,
  );
  const creator = annotations[annotationKeys.lastModifier];
  return {
    metadata: {
      name: metadata.name || childName(name, `-${String(generation).padStart(5, '0')}`),
      namespace,
      labels: {
        ...metadata.labels,
        ...Object.fromEntries(serviceLabels),
        [labelKeys.configuration]: name,
        [labelKeys.configurationUid]: uid,
        [labelKeys.configurationGeneration]: String(generation),
        [labelKeys.routingState]: 'pending',
      },
      annotations: {
        ...metadata.annotations,
        ...(creator && { [annotationKeys.creator]: creator }),
        [annotationKeys.routingStateModified]: rfc3339(now),
      },
      ownerReferences: [newControllerRef(configuration, configurations)],
    },
    spec,
  };
}

function stateOf(revision: Revision): State {
  if (!isFailed(revision)) return isReady(revision) ? satisfied : pending();
  return failed(
    'RevisionFailed',
    `Revision "${revision.metadata.name}" failed with message: ${conditionOf(revision)?.message}.`,
  );
}

/** Never moves back to an older Revision while the current one exists, unless the template names it. */
function latestReady(latest: Revision, owned: Revision[], current: string | undefined): string | undefined {
  const candidates = [latest, ...owned.toSorted((a, b) => generationOf(b) - generationOf(a))];
  return candidates.find((revision) => isReady(revision) || revision.metadata.name === current)?.metadata.name;
}

export function addConfigurationController(serving: ServingContext): void {
  const { env, client, recorder } = serving;
  const informer = serving.informers.of(revisions);

  addReconciler(
    serving,
    'configuration-controller',
    configurations,
    async (configuration, { plan, trace, setStatus }) => {
      const desired = makeRevision(configuration, env.clock.now());
      const { namespace, name } = desired.metadata;
      async function creationFailed(message: string) {
        await setStatus({
          dependents: { Ready: failed('RevisionFailed', `Revision creation failed with message: ${message}.`) },
        });
        return { requeueAfterMs: creationRetryMs };
      }

      let latest = informer.lister.get(namespace, name);
      if (!latest) {
        await plan({
          subject: referenceTo(configuration),
          saw: { generation: generationOf(desired) },
          intent: { type: 'create', kind: 'Revision', name, purpose: 'from its template' },
        });
        try {
          latest = await client.create(revisions, desired, { trace });
        } catch (error) {
          if (!isRejection(error)) throw error;
          return creationFailed(messageOf(error));
        }
        recorder.event(configuration, 'Normal', 'Created', `Created Revision "${name}"`, { trace });
      }
      const isOwned = ({ metadata }: Revision) => isControlledBy(metadata, configuration);
      const conflicts = (existing: Revision) =>
        generationOf(existing) !== generationOf(desired) && !semanticEqual(existing.spec, desired.spec);
      if (!isOwned(latest) || conflicts(latest))
        return creationFailed(`revisions.serving.knative.dev "${name}" already exists`);

      const previous = configuration.status?.latestReadyRevisionName;
      const ready = latestReady(latest, informer.lister.list(namespace).filter(isOwned), previous);
      await setStatus({
        fields: { latestCreatedRevisionName: name, latestReadyRevisionName: ready },
        dependents: { Ready: stateOf(latest) },
      });
      if (ready && ready !== previous)
        recorder.event(configuration, 'Normal', 'LatestReadyUpdate', `LatestReadyRevisionName updated to "${ready}"`, {
          trace,
        });
      if (isFailed(latest) && !isFailed(configuration))
        recorder.event(
          configuration,
          'Warning',
          'LatestCreatedFailed',
          `Latest created revision "${name}" has failed`,
          { trace },
        );
      return {};
    },
  ).watch(informer, labelKey(labelKeys.configuration));
}
