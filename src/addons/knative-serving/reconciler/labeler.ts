// Sets the routing state of Revisions: pending at first, active while a Route refers to them, and reserve afterwards.
// A Revision in reserve scales to zero despite its minimum scale, and may be garbage collected.

import { rfc3339 } from '../../../base/env/clock.ts';
import { type KubernetesObject, keyOf, referenceTo } from '../../../kubernetes/client/index.ts';
import { annotationKeys, labelKeys } from '../api/names.ts';
import { configurations, revisions, routes } from '../api/resources.ts';
import type { Revision } from '../api/types.ts';
import { addReconciler, generationOf, type ServingContext } from './reconciler.ts';

export function addLabeler(serving: ServingContext): void {
  const { env, client, informers } = serving;
  const routeInformer = informers.of(routes);
  const configurationInformer = informers.of(configurations);

  /** The desired state and Routes, if they differ from the current ones. */
  function changeOf(revision: Revision) {
    const { name, namespace, labels = {}, annotations = {} } = revision.metadata;
    const owner = labels[labelKeys.configuration] ?? '';
    const configuration = configurationInformer.lister.get(namespace, owner);
    const { latestCreatedRevisionName, latestReadyRevisionName } = configuration?.status ?? {};
    const superseded =
      generationOf(revision) < (configuration?.metadata.generation ?? 0) &&
      name !== latestCreatedRevisionName &&
      name !== latestReadyRevisionName;
    const routeNames = routeInformer.lister
      .list(namespace)
      .filter(({ spec, status }) =>
        [...(spec.traffic ?? []), ...(status?.traffic ?? [])].some(
          (target) => target.revisionName === name || (target.configurationName === owner && !superseded),
        ),
      )
      .map(({ metadata }) => metadata.name)
      .sort()
      .join(',');
    const current = labels[labelKeys.routingState];
    const unrouted = current === 'pending' && !superseded ? 'pending' : 'reserve';
    const state = routeNames ? 'active' : unrouted;
    const isUnchanged = state === current && routeNames === (annotations[annotationKeys.routes] ?? '');
    return isUnchanged ? undefined : { state, routeNames };
  }

  const outdated = ({ metadata }: KubernetesObject) =>
    informers.of(revisions).lister.list(metadata.namespace).filter(changeOf).map(keyOf);

  addReconciler(serving, 'labeler-controller', revisions, async (revision, { plan, trace }) => {
    const change = changeOf(revision);
    if (!change) return;
    const { state, routeNames } = change;
    await plan({
      subject: referenceTo(revision),
      saw: { routes: routeNames || 'none' },
      intent: { type: 'setRoutingState', state },
    });
    const metadata = {
      labels: { [labelKeys.routingState]: state },
      annotations: {
        [annotationKeys.routes]: routeNames || null,
        [annotationKeys.routingStateModified]: rfc3339(env.clock.now()),
      },
    };
    await client.patch(revisions, revision.metadata, 'application/merge-patch+json', { metadata }, { trace });
  })
    .watch(routeInformer, outdated)
    .watch(configurationInformer, outdated);
}
