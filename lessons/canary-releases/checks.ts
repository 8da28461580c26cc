// Revisions are identified by their TARGET, because each additional update shifts their numbers.

import type { Check, Verdict } from '../../src/lessons/check.ts';
import { checkService, type ServiceState } from '../_helpers/knative.ts';
import { has } from '../_helpers/queries.ts';

/** The traffic targets that are in effect. */
const targetsOf = ({ service, revisions }: ServiceState) =>
  (service.status?.traffic ?? []).map((target) => {
    const revision = revisions.find(({ metadata }) => metadata.name === target.revisionName);
    return { ...target, version: revision?.spec.containers[0]?.env?.find(({ name }) => name === 'TARGET')?.value };
  });

const tagged = (state: ServiceState, name: string) => targetsOf(state).find(({ tag }) => tag === name);

function hasSplit(state: ServiceState, expected: Record<string, number>): Verdict {
  for (const [version, share] of Object.entries(expected)) {
    const targets = targetsOf(state).filter((target) => target.version === version);
    const actual = targets.reduce((sum, { percent = 0 }) => sum + percent, 0);
    if (actual !== share) return `${version} receives ${actual}% of the traffic, not ${share}%.`;
  }
  return has(state.service, 'RoutesReady') || 'The Route is not ready yet. kubectl get routes shows the reason.';
}

const isPinnedTo = (state: ServiceState, version: string): Verdict =>
  targetsOf(state).some(({ latestRevision, percent }) => latestRevision && percent)
    ? 'The traffic follows the latest Revision. Pin it to a Revision by name.'
    : hasSplit(state, { [version]: 100 });

export const checks: Record<string, Check> = {
  released: checkService('pricing', (state) => hasSplit(state, { v2: 100 })),

  'rolled-back': checkService('pricing', (state) => isPinnedTo(state, 'v1')),

  tagged: checkService('pricing', (state) => {
    const candidate = tagged(state, 'candidate');
    if (!candidate) return 'No traffic target has the tag candidate yet.';
    if (candidate.version !== 'v3') return `The tag is on ${candidate.revisionName}, whose TARGET is not v3.`;
    return hasSplit(state, { v1: 100 });
  }),

  canary: checkService('pricing', (state) => hasSplit(state, { v3: 20, v1: 80 })),

  promoted: checkService('pricing', (state) => {
    const pinned = isPinnedTo(state, 'v3');
    if (pinned !== true) return pinned;
    if (tagged(state, 'previous')?.version !== 'v1') return 'v1 does not have the tag previous.';
    return !tagged(state, 'candidate') || 'The tag candidate is still in use.';
  }),
};
