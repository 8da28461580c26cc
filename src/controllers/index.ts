// kube-controller-manager: runs all controllers in one leader-elected process. Upstream:
// cmd/kube-controller-manager/app.
// Invariant: controllers run only while this process holds the Lease kube-system/kube-controller-manager. On losing it,
// the process stops them, discards its caches and rejoins the election (upstream exits and is restarted).

import { serveHealthz } from '../client/controller/healthz.ts';
import { InformerFactory, newController, newEventRecorder, RestClient, runLeaderElection } from '../client/index.ts';
import type { Env, Running } from '../env/env.ts';
import { randomUuid } from '../env/random.ts';
import { type ControllerManagerConfig, defaultConfig } from './config.ts';
import { controllers, enabledControllers } from './registry.ts';
import type { ControllerContext } from './shared/context.ts';

export interface ControllerManagerOptions extends Partial<ControllerManagerConfig> {
  /** "http://kube-apiserver:6443" */
  server: string;
  token?: string;
  /** Default true. */
  leaderElect?: boolean;
  /** Leader election identity; defaults to host name plus UUID. Reusing an identity takes over its Lease at once. */
  identity?: string;
  /** Called when a reconcile, list or watch fails. */
  onError?: (where: string, error: unknown) => void;
  /** Further work for the leader, which must end when the signal aborts. */
  whileLeading?: (signal: AbortSignal) => Promise<void>;
  /** Freezes cached objects, so that a controller that changes one fails. For tests. */
  detectMutation?: boolean;
}

/** Resolves immediately, even if the API server is not up yet. Rejects if `controllers` has an unknown name. */
export async function startControllerManager(env: Env, options: ControllerManagerOptions): Promise<Running> {
  const {
    server,
    token,
    leaderElect = true,
    identity = `${env.name}_${randomUuid(env.random)}`,
    onError = () => {},
    detectMutation,
    whileLeading,
    ...flags
  } = options;
  const config: ControllerManagerConfig = { ...defaultConfig, ...flags };
  const enabled = enabledControllers(config.controllers);
  const client = new RestClient({
    fetch: (input, init) => env.network.fetch(input, init),
    server,
    token,
    userAgent: 'kube-controller-manager/v1.36.0',
    clock: env.clock,
  });

  async function lead(signal: AbortSignal): Promise<void> {
    await Promise.all([runControllers(signal), whileLeading?.(AbortSignal.any([signal]))]);
  }

  async function runControllers(signal: AbortSignal): Promise<void> {
    const informers = new InformerFactory(env, client, {
      detectMutation,
      onError: (resource, error) => onError(`watch ${resource.resource}`, error),
    });
    const context: ControllerContext = {
      env,
      client,
      informers,
      config,
      recorder: (component) => newEventRecorder(env, client, { component }),
      controller: (name, options) => newController({ ...options, env, name, onError: context.onError(name) }),
      onError: (controller) => (key, error) => onError(`${controller} ${key}`, error),
    };
    const loops = enabled.map((name) => controllers[name]!(context));
    informers.start(signal);
    if (!(await informers.waitForCacheSync(signal))) return;
    await Promise.all(loops.map((loop) => loop.run(AbortSignal.any([signal]))));
  }

  const stopping = new AbortController();
  const { signal } = stopping;
  const running = leaderElect
    ? runLeaderElection(
        {
          env,
          client,
          namespace: 'kube-system',
          name: 'kube-controller-manager',
          identity,
          onStartedLeading: lead,
          recorder: newEventRecorder(env, client, { component: identity }),
        },
        signal,
      )
    : lead(signal);
  const healthz = serveHealthz(env.network, env.name, 10257);
  return {
    async stop() {
      healthz.close();
      stopping.abort(new Error(`${env.name} is stopping`));
      await running;
    },
  };
}
