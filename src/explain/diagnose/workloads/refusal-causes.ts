// Why the API server rejects a controller's pods, or why it no longer would.

import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { defineCauses } from '../../causes/cause.ts';
import { code, namespaceFlag, type ObjectKey } from '../../explanation.ts';
import { type SimilarObjects, withSimilar } from '../../similar-objects.ts';

const obstacleChanges = {
  accountCreated: (name: string) => `the ServiceAccount ${code(name)} exists now`,
  levelChanged: (level: string) => `the namespace no longer enforces the level ${level}`,
  quotaDeleted: (name: string) => `the quota ${code(name)} has been deleted`,
  quotaRaised: (name: string) => `the quota ${code(name)} has been raised`,
  rangeCreated: (name: string) => `the LimitRange ${code(name)} was created after that`,
};

export type ObstacleChange = keyof typeof obstacleChanges;

export const refusalCauses = defineCauses({
  refusalLifted: (cause: { object: ObjectKey; change: ObstacleChange; name: string; now: number }) => ({
    text: `The API server rejected its last pod, but ${obstacleChanges[cause.change](cause.name)}. Its controller retries with exponential backoff, which can reach 17 minutes.`,
    advice: {
      text: 'Wait, or change the object to make it retry at once.',
      command: `kubectl annotate ${cause.object.kind.toLowerCase()} ${cause.object.name}${namespaceFlag(cause.object.namespace)} --overwrite retry=${cause.now}`,
    },
  }),
  podAccountMissing: ({ object: { name, namespace }, similar }: { object: ObjectKey; similar: SimilarObjects }) => ({
    text: withSimilar(`There is no ServiceAccount ${code(name)}.`, similar),
    advice: {
      text: 'Create it, or correct serviceAccountName in the pod template.',
      command: `kubectl create serviceaccount ${shellQuote(name)}${namespaceFlag(namespace)}`,
    },
  }),
  // For these three, the API server's response says what is wrong.
  podsExceedQuota: () => ({ text: '', advice: "Raise the quota, or lower the pods' requests and limits." }),
  quotaNeedsResources: () => ({
    text: '',
    advice: 'Add resources to its containers, or a LimitRange with defaults to the namespace.',
  }),
  podsViolatePodSecurity: () => ({
    text: '',
    advice: "Set the securityContext that the message names, or change the namespace's label.",
  }),
});
