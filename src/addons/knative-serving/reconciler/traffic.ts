// Resolves the traffic targets of a Route to Revisions that are ready.

import type { Lister } from '../../../kubernetes/client/index.ts';
import { conditionOf, failed, isFailed, pending, type State } from '../api/conditions.ts';
import { labelKeys } from '../api/names.ts';
import type { Configuration, Revision, Route, TrafficTarget } from '../api/types.ts';

const notFound = (kind: string, name: string) =>
  failed(`${kind}Missing`, `${kind} "${name}" referenced in traffic not found.`);

/** Returns all targets with a `revisionName`, or the AllTrafficAssigned condition that says why one has none. */
export function resolveTraffic(
  route: Route,
  configurations: Lister<Configuration>,
  revisions: Lister<Revision>,
): TrafficTarget[] | State {
  const { namespace } = route.metadata;

  function pinned(name: string): string | State {
    const revision = revisions.get(namespace, name);
    if (!revision) return notFound('Revision', name);
    if (conditionOf(revision)?.status === 'True') return name;
    return isFailed(revision)
      ? failed('RevisionMissing', `Revision "${name}" failed to become ready.`)
      : pending('RevisionMissing', `Revision "${name}" is not yet ready.`);
  }

  function latest(name: string): string | State {
    const configuration = configurations.get(namespace, name);
    // A Service creates its Configuration first, so a Service's own can be missing only from the cache.
    if (!configuration && route.metadata.labels?.[labelKeys.service] !== name) return notFound('Configuration', name);
    const ready = configuration?.status?.latestReadyRevisionName;
    if (ready) return pinned(ready);
    return configuration && isFailed(configuration)
      ? failed('RevisionMissing', `Configuration "${name}" does not have any ready Revision.`)
      : pending('RevisionMissing', `Configuration "${name}" is waiting for a Revision to become ready.`);
  }

  const targets: TrafficTarget[] = [];
  const problems: State[] = [];
  for (const { configurationName = '', ...target } of route.spec.traffic ?? []) {
    const result = target.revisionName ? pinned(target.revisionName) : latest(configurationName);
    if (typeof result === 'string') targets.push({ ...target, revisionName: result });
    else problems.push(result);
  }
  return problems.find(({ status }) => status === 'False') ?? problems[0] ?? targets;
}
