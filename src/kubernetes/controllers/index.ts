// kube-controller-manager: runs all controllers in one leader-elected process. Upstream:
// cmd/kube-controller-manager/app.
// Invariant: controllers run only while this process holds the Lease kube-system/kube-controller-manager. On losing it,
// the process stops them, discards its caches and rejoins the election (upstream exits and is restarted).

import { timeoutSignal } from '../../base/env/clock.ts';
import type { Env, Running } from '../../base/env/env.ts';
import { type ComponentOptions, startComponent } from '../client/controller/component.ts';
import { DiscoveryCache } from '../client/discovery/discovery-cache.ts';
import { InformerFactory, newController, newEventRecorder, type RestClient } from '../client/index.ts';
import { type ControllerManagerConfig, defaultConfig } from './config.ts';
import { controllers, enabledControllers } from './registry.ts';
import type { ControllerContext } from './shared/context.ts';

/** After this time, a resource that cannot be listed blocks only the controllers that need it, as upstream. */
const cacheSyncTimeoutMs = 30_000;

export interface ControllerManagerOptions extends ComponentOptions, Partial<ControllerManagerConfig> {
  /** Called when a reconcile, list or watch fails. */
  onError?: (where: string, error: unknown) => void;
  /** Further work for the leader, which must end when the signal aborts. */
  whileLeading?: (signal: AbortSignal) => Promise<void>;
  /** Freezes cached objects, so that a controller that changes one fails. For tests. */
  detectMutation?: boolean;
}

/** Resolves immediately, even if the API server is not up yet. Rejects if `controllers` has an unknown name. */
export async function startControllerManager(env: Env, options: ControllerManagerOptions): Promise<Running> {
  const { server, token, leaderElect, identity, onError = () => {}, detectMutation, whileLeading, ...flags } = options;
  const config: ControllerManagerConfig = { ...defaultConfig, ...flags };
  const { workloadWritesPerSecond } = config;
  const enabled = enabledControllers(config.controllers);

  async function lead(client: RestClient, signal: AbortSignal): Promise<void> {
    await Promise.all([runControllers(client, signal), whileLeading?.(AbortSignal.any([signal]))]);
  }

  async function runControllers(client: RestClient, signal: AbortSignal): Promise<void> {
    const informers = new InformerFactory(env, client, {
      detectMutation,
      // As with upstream's streaming lists (WatchListClient). A lagging API server would hide the last leader's writes.
      startsConsistent: true,
      onError: (resource, error) => onError(`watch ${resource.resource}`, error),
    });
    let discovery: DiscoveryCache | undefined;
    const context: ControllerContext = {
      env,
      client,
      informers,
      discovery: () => (discovery ??= new DiscoveryCache(env.clock, client, informers)),
      config,
      recorder: (component) => newEventRecorder(env, client, { component }),
      controller: (name, options) =>
        newController({ ...options, env, name, workloadWritesPerSecond, onError: context.onError(name) }),
      onError: (controller) => (key, error) => onError(`${controller} ${key}`, error),
    };
    const loops = enabled.map((name) => informers.track(() => controllers[name]!(context)));
    informers.start(signal);
    const timeout = timeoutSignal(env.clock, cacheSyncTimeoutMs, signal);
    await informers.waitForCacheSync(timeout.signal);
    timeout.cancel();
    const run = async ([loop, needed]: (typeof loops)[number], own: AbortSignal) => {
      if (await informers.waitForCacheSync(own, needed)) await loop.run(own);
    };
    await Promise.all([
      discovery?.run(signal, (error) => onError('discovery', error)),
      ...loops.map((loop) => run(loop, AbortSignal.any([signal]))),
    ]);
  }

  return startComponent(
    env,
    { name: 'kube-controller-manager', port: 10257 },
    { server, token, leaderElect, identity },
    lead,
  );
}
