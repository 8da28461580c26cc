import type { ConfigMap, Deployment, Service } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';

const configMap = (look: Look, name: string) => look.get<ConfigMap>(`/api/v1/namespaces/default/configmaps/${name}`);

const onSettings =
  (check: (settings: ConfigMap, look: Look) => true | string): Check =>
  async (look) => {
    const settings = await configMap(look, 'settings');
    return settings ? check(settings, look) : 'The ConfigMap settings does not exist. Press Reset to restore it.';
  };

/** The verbs of the writes to `settings` since the lesson started, in order. */
const writeVerbs = (look: Look) =>
  look.trace
    .events({ gates: ['committed'], subject: { kind: 'ConfigMap', name: 'settings' }, afterSeq: look.began })
    .map(({ detail }) => detail.verb);

export const checks: Record<string, Check> = {
  both: onSettings(({ data }) => {
    const { workers = 'unset', logLevel = 'unset' } = data ?? {};
    return (
      (workers === '4' && logLevel === 'debug') || `In settings, workers is ${workers} and logLevel is ${logLevel}.`
    );
  }),

  lost: onSettings(({ data }, look) => {
    const { workers = 'unset', logLevel = 'unset' } = data ?? {};
    if (logLevel !== 'error') return `In settings, logLevel is ${logLevel}.`;
    if (workers !== '4') return `In settings, workers is ${workers}. The stale copy should contain 4.`;
    const [previous, last] = writeVerbs(look).slice(-2);
    return (
      (previous === 'patch' && last === 'update') ||
      'No update was lost. Patch workers to 5 between saving the copy and replacing the object with it.'
    );
  }),

  owners: async (look) => {
    const flags = await configMap(look, 'feature-flags');
    if (!flags) return 'The ConfigMap feature-flags does not exist yet.';
    for (const name of ['alice', 'bob']) {
      const entry = flags.metadata.managedFields?.find(
        ({ manager, operation }) => manager === name && operation === 'Apply',
      );
      if (!JSON.stringify(entry?.fieldsV1 ?? {}).includes('f:data'))
        return `The field manager ${name} owns no key. Apply with --server-side --field-manager=${name}.`;
    }
    return true;
  },

  reported: async (look) => {
    const service = await look.get<Service>('/api/v1/namespaces/default/services/edge-proxy');
    if (!service) return 'The Service edge-proxy does not exist. Press Reset to restore it.';
    const ip = service.status?.loadBalancer?.ingress?.[0]?.ip;
    if (!ip) return 'The status has no IP address. It can be written only through the status subresource.';
    return ip === '203.0.113.7' || `The status has the IP address ${ip}.`;
  },

  carved: onSettings(({ immutable }) => immutable || 'The data in settings can still be changed.'),

  'one-field': async (look) => {
    const deployment = await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/resizer');
    if (!deployment) return 'The Deployment resizer does not exist yet.';
    const entry = deployment.metadata.managedFields?.find(
      ({ manager, operation }) => manager === 'capacity' && operation === 'Apply',
    );
    if (!entry) return 'The field manager capacity has not made a successful server-side apply to resizer.';
    const { 'f:spec': spec = {}, ...rest } = (entry.fieldsV1 ?? {}) as Record<string, object>;
    const owned = Object.keys({ ...spec, ...rest }).map((key) => key.replace('f:', ''));
    if (!owned.includes('replicas')) return 'capacity does not own spec.replicas.';
    const others = owned.filter((field) => field !== 'replicas');
    if (others.length > 0) return `capacity also owns fields in ${others.join(', ')}. Remove them and apply again.`;
    return deployment.spec.replicas === 2 || `spec.replicas is ${deployment.spec.replicas}, not 2.`;
  },
};
