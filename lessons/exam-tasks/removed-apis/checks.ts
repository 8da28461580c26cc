import type { CronJob, Deployment, PodDisruptionBudget } from '../../../src/kubernetes/api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../../src/kubernetes/api/selection/labels.ts';
import type { Check, Look } from '../../../src/lessons/check.ts';
import { criterion, must, objectsIn, read, rolledOut, same, saved, taskFiles } from '../../_helpers/criteria.ts';
import { sameFields } from '../../_helpers/unchanged.ts';

const versions = { Deployment: 'apps/v1', CronJob: 'batch/v1', PodDisruptionBudget: 'policy/v1' };
type Kind = keyof typeof versions;
type Converted = Deployment | CronJob | PodDisruptionBudget;

/**
 * The fields to compare. Of a Deployment, these are only the replicas and the pod spec: the defaults of its other
 * fields depend on the API version, and those of either version are accepted.
 */
const behaviour = ({ metadata: { name }, spec }: Converted) => ({
  name,
  spec: spec && 'template' in spec ? { replicas: spec.replicas, template: { spec: spec.template.spec } } : spec,
});

/** Compares the object in the file, or else the one in the cluster, with the old manifest. */
async function keepsBehaviour(look: Look, kind: Kind, inFile?: Converted): Promise<void> {
  const old = objectsIn(taskFiles(look, 'files/app.yaml')[0]!.text, kind)[0]!;
  const found = inFile ?? (await read(look, kind, old.metadata.name));
  sameFields(`The ${kind} in ${inFile ? 'app.yaml' : 'the cluster'} was changed`, behaviour(found), behaviour(old));
}

export const checks: Record<string, Check> = {
  file: criterion(async (look) => {
    const text = await saved(look, 'app.yaml');
    for (const kind of Object.keys(versions) as Kind[]) {
      const objects = objectsIn(text, kind, 'app.yaml');
      same(`The number of ${kind}s in app.yaml`, objects.length, 1);
      same(`The apiVersion of the ${kind} in app.yaml`, objects[0]?.apiVersion, versions[kind]);
      await keepsBehaviour(look, kind, objects[0]);
    }
    const { selector, template } = objectsIn(text, 'Deployment')[0]!.spec;
    must(
      (selector?.matchLabels || selector?.matchExpressions) &&
        selectorMatches(labelSelectorAsSelector(selector), template.metadata?.labels),
      'The Deployment in app.yaml has no selector that matches its pods.',
    );
  }),
  deployment: criterion(async (look, { app }) => {
    await keepsBehaviour(look, 'Deployment');
    await rolledOut(look, app);
  }),
  others: criterion(async (look) => {
    await keepsBehaviour(look, 'CronJob');
    await keepsBehaviour(look, 'PodDisruptionBudget');
  }),
};
