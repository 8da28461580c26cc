import type { ConfigMap, Deployment, ObjectMeta } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { goal } from '../_helpers/checkpoint.ts';
import { must, rolledOut, sameImage, sameQuantity } from '../_helpers/criteria.ts';
import { all, count } from '../_helpers/queries.ts';

/** The object as it was last applied, so that a change with kubectl scale or edit does not count. */
function asApplied<T extends { metadata: ObjectMeta }>(object: T): T {
  const text = object.metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'];
  return text ? JSON.parse(text) : object;
}

async function bulletin(look: Look, namespace: string) {
  const live = await look.get<Deployment>(`/apis/apps/v1/namespaces/${namespace}/deployments/bulletin`);
  if (!live) throw new Error(`There is no Deployment bulletin in ${namespace}. Apply an overlay that puts it there.`);
  const { spec } = asApplied(live);
  const container = spec?.template.spec?.containers.find(({ name }) => name === 'mailer');
  return { spec, container, settings: container?.envFrom?.[0]?.configMapRef?.name };
}

const isStagingRolledOut = goal((look) => rolledOut(look, 'bulletin'), 'news-staging');

const configMaps = '/api/v1/namespaces/news-staging/configmaps';

const isDaily: Check = async (look) => {
  const { settings } = await bulletin(look, 'news-staging');
  const configMap = await look.get<ConfigMap>(`${configMaps}/${settings}`);
  if (!configMap) return `The Deployment needs the ConfigMap ${settings}, which does not exist. Apply the overlay.`;
  const { FREQUENCY = '', SENDER } = asApplied(configMap).data ?? {};
  if (FREQUENCY !== 'daily') return `The Deployment's ConfigMap was applied with FREQUENCY=${FREQUENCY}.`;
  return SENDER !== undefined || "The ConfigMap has lost SENDER. Check the generator's behavior.";
};

export const checks: Record<string, Check> = {
  staging: all(async (look) => {
    const { replicas = 1 } = (await bulletin(look, 'news-staging')).spec ?? {};
    return replicas === 2 || `The Deployment was applied with ${count(replicas, 'replica')}. Change the overlay.`;
  }, isStagingRolledOut),

  daily: all(isDaily, isStagingRolledOut),

  pruned: all(isDaily, async (look) => {
    const { settings } = await bulletin(look, 'news-staging');
    const unused = (await look.list<ConfigMap>(configMaps)).filter(
      ({ metadata: { name } }) => name?.startsWith('bulletin-settings-') && name !== settings,
    );
    return unused.length === 0 || `news-staging still has ${count(unused.length, 'unused ConfigMap')}.`;
  }),

  production: goal(async (look) => {
    const { container, settings } = await bulletin(look, 'news-production');
    must(
      container && settings?.startsWith('bulletin-settings-'),
      'The Deployment does not use the generated ConfigMap. List the base under resources.',
    );
    must(
      !container.env?.some(({ name }) => name === 'DRY_RUN'),
      'The container has DRY_RUN. Build on the base, without the patch from staging.',
    );
    sameImage(container, 'nginx:1.27');
    sameQuantity('The memory limit', container.resources?.limits?.['memory'], '64Mi');
    await rolledOut(look, 'bulletin');
  }, 'news-production'),
};
