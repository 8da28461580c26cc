// istiod's admission webhooks: sidecar injection, and the validation of Istio's kinds.

import { withErrorContext } from '../../base/lib/errors.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { configMaps, namespacedKey } from '../../kubernetes/client/index.ts';
import type { AddonContext } from '../shared/run-controllers.ts';
import { serveWebhooks } from '../shared/webhook.ts';
import { istiodPorts, type MeshConfig } from './api/index.ts';
import { shadowedRoutes } from './api/shadowed-routes.ts';
import { injectPod, skipReason } from './inject/inject.ts';
import { injectorConfigMap, injectorValues } from './inject/values.ts';
import { formatErrors, validate } from './validation/index.ts';

export function serveIstioWebhooks({ host, informers, log, beforeReady }: AddonContext, mesh: () => MeshConfig): void {
  const { name, key } = injectorConfigMap;
  const settings = informers.of(configMaps, { namespace: host.namespace, fieldSelector: `metadata.name=${name}` });
  function currentValues() {
    return withErrorContext(`could not parse ${key} in ConfigMap ${host.namespace}/${name}`, () =>
      injectorValues(JSON.parse(settings.lister.get(host.namespace, name)?.data?.[key] ?? '{}')),
    );
  }
  beforeReady(() =>
    serveWebhooks(host, istiodPorts.webhooks, {
      '/inject'({ object, namespace }) {
        const pod = object as Pod;
        const values = currentValues();
        const podName = namespacedKey(namespace, pod.metadata.name || `${pod.metadata.generateName}*****`);
        const reason = skipReason(pod, values);
        log(
          'info',
          reason ? `Skipping injection of ${podName}: ${reason}` : `Sidecar injection request for ${podName}`,
        );
        const warnings: string[] = [];
        return { object: injectPod(pod, { mesh: mesh(), values, warn: (text) => warnings.push(text) }), warnings };
      },
      '/validate'({ object }) {
        // The finalizers of an invalid object must stay removable.
        if (object.metadata.deletionTimestamp) return undefined;
        const { errors, warnings } = validate(object);
        if (errors.length > 0) throw new Error(`configuration is invalid: ${formatErrors(errors)}`);
        const shadowed = object.kind === 'VirtualService' ? shadowedRoutes(object) : [];
        return { warnings: [...warnings, ...shadowed.map(({ warning }) => warning)] };
      },
    }),
  );
}
