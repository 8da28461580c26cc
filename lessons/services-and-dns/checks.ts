import type { Service } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look, type Verdict } from '../../src/lessons/check.ts';
import { count, podNamed, readyEndpoints } from '../_helpers/queries.ts';

const schemeOrTrailingSlash = /^http:\/\/|\/$/g;
const authServiceName = /^auth\.identity(\.svc(\.cluster\.local\.?)?)?$/;

const serviceNamed = (look: Look, name: string) => look.get<Service>(`/api/v1/namespaces/default/services/${name}`);

async function hasThreeEndpoints(look: Look, { metadata: { name = '' }, spec }: Service): Promise<Verdict> {
  const ready = await readyEndpoints(look, name);
  if (ready > 0) return ready >= 3 || `The Service ${name} has ${count(ready, 'ready endpoint')}; expected 3.`;
  const labels = Object.entries(spec?.selector ?? {}).map(([key, value]) => `${key}=${value}`);
  return labels.length > 0
    ? `The Service ${name} selects ${labels.join(',')}, which matches no ready pod.`
    : `The Service ${name} has no selector.`;
}

export const checks: Record<string, Check> = {
  exposed: async (look) => {
    const service = await serviceNamed(look, 'api');
    if (!service) return 'There is no Service named api in the namespace default.';
    if (!service.spec?.ports?.some(({ port }) => port === 80)) return 'The Service api does not expose port 80.';
    return hasThreeEndpoints(look, service);
  },

  'clock-name': async ({ answer = '' }) => {
    const name = answer.toLowerCase().replace(schemeOrTrailingSlash, '');
    if (authServiceName.test(name)) return true;
    return name.includes('.')
      ? `${name} is not a DNS name of that Service. Start with the Service's name, then its namespace.`
      : `The resolver expands this to ${name}.default.svc.cluster.local, but the Service is in another namespace.`;
  },

  told: async (look) => {
    const service = await serviceNamed(look, 'api');
    if (!service) return 'There is no Service named api. Create it before the pod.';
    const client = await podNamed(look, 'dns-client');
    if (!client) return 'There is no pod named dns-client. Apply dns-client.yaml.';
    if ((client.metadata.creationTimestamp ?? '') <= (service.metadata.creationTimestamp ?? ''))
      return 'The pod dns-client is older than the Service api. Recreate that pod.';
    return isReady(client) || 'The new dns-client is not ready yet.';
  },

  refused: async (look) => {
    if (!(await serviceNamed(look, 'api')))
      return 'There is no Service named api. Recreate it, and remove only its pods.';
    const ready = await readyEndpoints(look, 'api');
    return ready === 0 || `The Service api still has ${count(ready, 'ready endpoint')}.`;
  },

  'each-bell': async (look) => {
    const service = await serviceNamed(look, 'api-headless');
    if (!service) return 'There is no Service named api-headless.';
    if (service.spec?.clusterIP !== 'None')
      return 'api-headless is not headless. A cluster IP is immutable, so delete the Service and create it again.';
    return hasThreeEndpoints(look, service);
  },
};
