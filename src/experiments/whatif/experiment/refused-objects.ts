// Experiments on a baseline that lacks some Services, workloads or PVCs, because a policy refused to create them.

import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { policyCause } from '../causes/refusal-causes.ts';
import { dependenciesOf } from '../input/dependencies.ts';
import { selectsWorkload } from '../input/services.ts';
import { isWorkload, nameOf, objectKey, ofKind } from '../input/workloads.ts';
import type { Disruption, Outcome } from '../report.ts';
import { keyOf, type ObjectName, type Scenario } from '../scenario.ts';
import type { Baseline } from '../simulation/baseline.ts';
import { refusedKey } from '../simulation/refusals.ts';
import type { World } from '../simulation/world.ts';
import { runExperiment } from './experiment.ts';

/** The workloads that lack their pods because an object is missing, and their Services. */
function dependentsOf(key: string, { objects }: Scenario): string[] {
  const needs = (workload: KubeObject) => [nameOf(workload), ...dependenciesOf(workload)].map(keyOf).includes(key);
  const workloads = objects.filter(isWorkload).filter(needs);
  const services = ofKind(objects, 'Service').filter((each) =>
    workloads.some((workload) => selectsWorkload(each, workload)),
  );
  return [...workloads, ...services].map(objectKey);
}

function withoutMissing(disruption: Disruption, missing: ReadonlySet<string>): Disruption[] {
  const exists = ({ workload }: { workload: ObjectName }) => !missing.has(keyOf(workload));
  if (disruption.type === 'applyAgain') {
    const manifests = disruption.manifests.filter(exists);
    return manifests.length > 0 ? [{ ...disruption, manifests }] : [];
  }
  return 'workload' in disruption && !exists(disruption) ? [] : [disruption];
}

const unaffected = (outcome: Outcome): Outcome => ({ ...outcome, verdict: 'unaffected', staysDown: false, causes: [] });

/** Like `runExperiment`. An object that could not be created fails from the start, and no disruption concerns it. */
export async function runWithRefusedObjects(
  world: World,
  { scenario, refused }: Pick<Baseline, 'scenario' | 'refused'>,
  disruptions: readonly Disruption[],
): Promise<Record<string, Outcome>> {
  const missing = new Set(refused.map(refusedKey));
  const created = { ...scenario, objects: scenario.objects.filter((object) => !missing.has(objectKey(object))) };
  const possible = disruptions.flatMap((disruption) => withoutMissing(disruption, missing));
  const outcomes = await runExperiment(world, created, possible);
  if (possible.length > 0) return outcomes;
  if (disruptions.length > 0) {
    return Object.fromEntries(Object.entries(outcomes).map(([key, outcome]) => [key, unaffected(outcome)]));
  }

  for (const refusal of refused) {
    const causes = [policyCause(refusal, scenario)];
    const key = refusedKey(refusal);
    const verdict = refusal.kind === 'Service' ? 'down' : 'stuck';
    if (outcomes[key]) outcomes[key] = { ...outcomes[key], verdict, staysDown: true, causes };
    for (const dependent of dependentsOf(key, scenario).filter((each) => !missing.has(each)))
      if (outcomes[dependent]?.staysDown) outcomes[dependent] = { ...outcomes[dependent], causes };
  }
  return outcomes;
}
