// The process around a leader-elected control plane component. Upstream: Run in cmd/kube-controller-manager/app and
// cmd/kube-scheduler/app.

import type { Env, Running } from '../../../base/env/env.ts';
import { randomUuid } from '../../../base/env/random.ts';
import { newEventRecorder } from '../record/event-recorder.ts';
import { RestClient } from '../rest/rest-client.ts';
import { serveHealthz } from './healthz.ts';
import { runLeaderElection } from './leader-election.ts';

export interface ComponentOptions {
  /** "http://kube-apiserver:6443" */
  server: string;
  token?: string;
  /** Default true. */
  leaderElect?: boolean;
  /** Leader election identity; defaults to host name plus UUID. Reusing an identity takes over its Lease at once. */
  identity?: string;
}

/** Serves health checks on `port`, and runs `lead` whenever this process holds the Lease kube-system/NAME. */
export function startComponent(
  env: Env,
  { name, port }: { name: string; port: number },
  { server, token, leaderElect = true, identity = `${env.name}_${randomUuid(env.random)}` }: ComponentOptions,
  lead: (client: RestClient, signal: AbortSignal) => Promise<void>,
): Running {
  const fetch = (input: string, init?: RequestInit) => env.network.fetch(input, init);
  const client = new RestClient({ fetch, server, token, userAgent: `${name}/v1.36.0`, clock: env.clock });
  const stopping = new AbortController();
  const onStartedLeading = (signal: AbortSignal) => lead(client, signal);
  const recorder = newEventRecorder(env, client, { component: identity });
  const election = { env, client, namespace: 'kube-system', name, identity, onStartedLeading, recorder };
  const running = leaderElect ? runLeaderElection(election, stopping.signal) : onStartedLeading(stopping.signal);
  const healthz = serveHealthz(env.network, env.name, port);
  return {
    async stop() {
      healthz.close();
      stopping.abort(new Error(`${env.name} is stopping`));
      await running;
    },
  };
}
