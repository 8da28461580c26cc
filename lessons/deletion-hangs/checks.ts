import type { ConfigMap } from '../../src/kubernetes/api/generated/types.ts';
import type { Check } from '../../src/lessons/check.ts';

export const checks: Record<string, Check> = {
  'new-book': async (look) => {
    const configMap = await look.get<ConfigMap>('/api/v1/namespaces/default/configmaps/pricing');
    if (!configMap) return 'The old ConfigMap is gone. Now create a new one named pricing.';
    const { deletionTimestamp, finalizers } = configMap.metadata;
    if (deletionTimestamp) return 'The old ConfigMap is marked for deletion, but still exists.';
    return (
      !finalizers?.includes('backup.example.com/export') ||
      'The new ConfigMap has the same finalizer, so its deletion would hang too.'
    );
  },
};
