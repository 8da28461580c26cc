// Helpers for the diagnoses of any add-on.

import type { Deployment } from '../../api/generated/types.ts';
import { shellQuote } from '../../lib/shell-quote.ts';
import { argsOf, type ClusterReader, type KubeObject, keyOf } from '../cluster-reader.ts';
import { explainDeployment } from '../diagnose/workloads/workload.ts';
import { type Explanation, finding, stuckOn } from '../explanation.ts';

export const stuck = (...parts: Parameters<typeof finding>): Explanation => stuckOn(finding(...parts));

/** `target` is kubectl's: "service web -n shop". */
export const jsonPatchCommand = (
  target: string,
  operation: { op: 'add' | 'replace'; path: string; value: unknown },
): string => `kubectl patch ${target} --type=json -p ${shellQuote(JSON.stringify([operation]))}`;

/** Presents the diagnosis of a dependency as the cause. */
export const causedBy = (intro: string, dependency: KubeObject, why: Explanation): Explanation => ({
  ...why,
  sentence: `${intro} ${why.sentence}`,
  about: why.about ?? keyOf(dependency),
});

/** Why a Deployment has no available pod, if it has none. */
export async function unavailable(
  reader: ClusterReader,
  deployment: Deployment,
  role: string,
): Promise<Explanation | undefined> {
  if (deployment.spec?.replicas === 0) {
    return {
      ...stuck(
        `${role} is scaled to zero replicas.`,
        'Scale it up.',
        `kubectl scale deployment ${argsOf(deployment)} --replicas=1`,
      ),
      about: keyOf(deployment),
    };
  }
  if (deployment.status?.availableReplicas) return undefined;
  const why = await explainDeployment(reader, deployment);
  return why.state === 'ok' ? undefined : causedBy(`${role} is not ready.`, deployment, why);
}
