import type { Deployment, Service } from '../../src/kubernetes/api/generated/types.ts';
import { matches } from '../../src/kubernetes/api/selection/requirement.ts';
import type { Check, Look, Verdict } from '../../src/lessons/check.ts';
import { hasImage } from '../_helpers/checkpoint.ts';
import { count, ownPodWrites, podsOf, readyEndpoints } from '../_helpers/queries.ts';

const services = '/api/v1/namespaces/default/services';

const runningPods = async (look: Look, app: string) =>
  (await podsOf(look, app)).filter(({ status }) => status?.phase === 'Running');

async function hasThreeEndpoints(look: Look, name: string): Promise<Verdict> {
  const service = await look.get<Service>(`${services}/${name}`);
  if (!service) return `There is no Service named ${name}.`;
  const selector = Object.entries(service.spec?.selector ?? {}).map(([key, value]) => `${key}=${value}`);
  const ready = await readyEndpoints(look, name);
  return (
    ready >= 3 ||
    `The Service selects ${selector.join(',') || 'nothing'} and has ${count(ready, 'ready endpoint')}, not 3.`
  );
}

export const checks: Record<string, Check> = {
  'tea-served': (look) => hasThreeEndpoints(look, 'frontend'),

  'one-set-aside': async (look) => {
    if ((await runningPods(look, 'quarantine')).length === 0) return 'No running pod has the label app=quarantine yet.';
    const { length } = await runningPods(look, 'frontend');
    return length >= 3 || `${length} of 3 app=frontend pods are running. Wait for the replacement.`;
  },

  'taken-in': async (look) => {
    if ((await runningPods(look, 'quarantine')).length > 0) return 'A pod still has the label app=quarantine.';
    const verb = ownPodWrites(look).at(-1)?.verb;
    if (!verb) return 'Label a pod app=quarantine, then restore its label.';
    if (verb.startsWith('delete')) return 'You deleted it. Quarantine another pod, then restore its label.';
    const pods = await runningPods(look, 'frontend');
    const owned = pods.every(({ metadata }) => metadata.ownerReferences?.some(({ kind }) => kind === 'ReplicaSet'));
    return (
      (pods.length === 3 && owned) ||
      `Found ${count(pods.length, 'running pod')} with app=frontend. Wait for the ReplicaSet controller.`
    );
  },

  'by-size': async (look) => {
    const app = (await look.get<Service>(`${services}/stable`))?.spec?.selector?.['app'];
    return app === undefined
      ? hasThreeEndpoints(look, 'stable')
      : `The Service selects app=${app}. Use another label instead.`;
  },

  'own-selector': async (look) => {
    const deployment = await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/wiki-search');
    if (!deployment?.spec) return 'There is no Deployment named wiki-search yet.';
    const { replicas, selector, template } = deployment.spec;
    const recreate = 'Delete the Deployment, and apply the corrected file.';
    const labels = template.metadata?.labels;
    if (labels?.['app'] !== 'wiki' || labels['component'] !== 'search')
      return `The pods need the labels app: wiki and component: search. ${recreate}`;
    if (matches(selector, { app: 'wiki', component: 'editor' }))
      return `The selector would also match the wiki's other components. ${recreate}`;
    if (matches(selector, { app: 'shop', component: 'search' }))
      return `The selector would also match the search pods of other applications. ${recreate}`;
    if (!template.spec?.containers.some((each) => hasImage(each, 'nginx'))) return 'The image must be nginx.';
    if (replicas !== 1) return `The Deployment specifies ${replicas} replicas, not 1.`;
    return !!deployment.status?.readyReplicas || 'No pod of wiki-search is ready yet.';
  },
};
