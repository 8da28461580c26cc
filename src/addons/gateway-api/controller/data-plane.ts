// The built-in proxies, and the delivery of their configuration.

import { loadModule } from '../../../base/env/load-module.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import { keyOf, type ReconcileContext, referenceTo } from '../../../kubernetes/client/index.ts';
import { serveProxyConfigs } from '../../routing/config-server.ts';
import type { ProxyConfig } from '../../routing/model.ts';
import { adminPort, readinessPort } from '../../routing/proxy-container.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import type { Gateway } from '../api.ts';
import { type ResolvedGateway, servedListeners } from '../model/gateway.ts';
import { translateGateway } from '../model/proxy-config.ts';
import type { KeyPair, Snapshot } from '../model/snapshot.ts';
import { componentName } from '../names.ts';
import type { DataPlane } from './gateway-controller.ts';
import { proxyName, proxyObjects } from './proxy-objects.ts';

/** Loads the TLS library only for a Gateway that needs it. */
async function keyPairCheck({ spec }: Gateway): Promise<(pair: KeyPair) => string | undefined> {
  if (!spec.listeners.some(({ tls }) => tls)) return () => undefined;
  return (await loadModule(() => import('../../../base/lib/tls/index.ts'))).keyPairError;
}

/** @param onStatusChange called with a Gateway's key when one of its proxies applies or rejects a configuration */
export async function startDataPlane(
  { host, client, recorder }: AddonContext,
  takeSnapshot: () => Snapshot,
  onStatusChange: (key: string) => void,
): Promise<DataPlane> {
  const configs = await serveProxyConfigs(host, client, onStatusChange);
  const published = new Map<string, { name: string; config: ProxyConfig }>();

  async function publish(context: ReconcileContext, resolved: ResolvedGateway, config: ProxyConfig): Promise<void> {
    const { gateway } = resolved;
    const key = keyOf(gateway);
    const name = proxyName(gateway);
    if (semanticEqual(published.get(key), { name, config })) return;
    const listeners = servedListeners(resolved);
    const routes = [...new Set(listeners.flatMap((each) => each.routes.map(keyOf)))];
    const endpoints = config.clusters.flatMap((each) => each.endpoints);
    await context.plan({
      subject: referenceTo(gateway),
      saw: {
        listeners: listeners.map(({ spec }) => `${spec.name} (${spec.protocol} ${spec.port})`),
        routes,
        backends: config.clusters.map((each) => `${each.name} (${pluralize(each.endpoints.length, 'endpoint')})`),
      },
      intent: {
        type: 'configureGateway',
        listeners: listeners.length,
        routes: routes.length,
        endpoints: endpoints.length,
      },
    });
    configs.set(key, { namespace: gateway.metadata.namespace ?? '', name }, config);
    published.set(key, { name, config });
  }

  return {
    managedBy: componentName,
    proxyObjects,
    snapshotFor: async (gateway) => ({
      keyPairError: await keyPairCheck(gateway),
      reservedPorts: [adminPort, readinessPort],
      ...takeSnapshot(),
    }),
    configs: {
      async publish(context, snapshot, resolved) {
        await publish(context, resolved, translateGateway(snapshot, resolved));
        for (const { pod, error } of configs.proxies(keyOf(resolved.gateway)))
          if (error) recorder.event(resolved.gateway, 'Warning', 'ConfigurationRejected', `Proxy ${pod}: ${error}`);
      },
      unpublish(key) {
        configs.delete(key);
        published.delete(key);
      },
      isApplied: (key) => configs.isApplied(key),
    },
  };
}
