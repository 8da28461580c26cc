// The istio-proxy program, as a sidecar or as a gateway ("router").

import type { Program } from '../../addon.ts';
import { watchProxyConfig } from '../../routing/config-client.ts';
import { Counters } from '../../routing/counters.ts';
import { createProxySecurity } from '../security/proxy.ts';
import { createProxyTelemetry } from '../telemetry/proxy.ts';
import { startProxy } from './proxy.ts';
import { istiodClient } from './transport.ts';

/** The first probe runs when the program resolves. Waiting briefly for readiness saves a probe period. */
const startupWaitMs = 2000;

export const runIstioProxy: Program = async (env, host) => {
  const istiod = istiodClient(env, host);
  const counters = new Counters();
  const type = host.command.includes('router') ? 'router' : 'sidecar';
  const context = {
    env,
    host,
    type,
    counters,
    callIstiod: istiod.post,
    count: (name: string) => counters.add(name),
  } as const;
  const security = createProxySecurity(context);
  const apply = await startProxy(context, security, createProxyTelemetry(context));
  await new Promise<void>((resolve, reject) => {
    host.clock.after(startupWaitMs, resolve);
    const onUpdate: typeof apply = (update) => apply(update).finally(resolve);
    // In sequence, so that both requests share one TLS handshake and one TokenReview.
    security.ready.then(() => watchProxyConfig(host, istiod, `${host.pod.name}.${host.namespace}`, onUpdate), reject);
  });
};
