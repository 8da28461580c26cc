// Syncs a node's packet rules with NetworkPolicies, as a CNI plugin does.
// Invariants: until the first policy exists, pods and namespaces are not watched and no packet is filtered; the whole
// table is replaced, and only when it changes; a table that the node rejects is reported in an Event, and retried.

import type { Env, Running } from '../../../base/env/env.ts';
import type { Cause } from '../../../base/env/trace.ts';
import {
  causeOf,
  InformerFactory,
  type KubernetesObject,
  namespaces,
  networkPolicies,
  newEventRecorder,
  pods,
  RestClient,
} from '../../client/index.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import { reportRejectedRules } from '../rejected-rules.ts';
import { BoundedFrequencyRunner } from '../runner.ts';
import { buildPolicyRules } from './rules.ts';

export interface NetworkPolicyOptions {
  /** "http://kube-apiserver:6443". */
  server: string;
  token: string;
  nodeName: string;
  os: NodeOs;
  /** Whether the machine may still have the rules of an earlier agent, for policies that were deleted since. */
  hasOldRules?: boolean;
  /** The longest retry delay of the informers. */
  maxBackoffMs?: number | undefined;
}

const maxCauses = 32;
const notEnforced = {
  reason: 'FailedToSyncNetworkPolicies',
  effect: 'The current NetworkPolicies are not enforced on this node',
};
const minIntervalMs = 500;
const retryMs = 5000;

export function startNetworkPolicies(env: Env, options: NetworkPolicyOptions): Running {
  const { server, token, nodeName, os, maxBackoffMs } = options;
  const stopping = new AbortController();
  const { signal } = stopping;
  const fetch = (input: string, init?: RequestInit) => env.network.fetch(input, init);
  const client = new RestClient({ fetch, server, token, userAgent: 'network-policies', clock: env.clock });
  const recorder = newEventRecorder(env, client, { component: 'network-policies', host: nodeName });
  const informers = new InformerFactory(env, client, { maxBackoffMs });
  const policies = informers.of(networkPolicies);
  const podInformer = informers.of(pods);
  const namespaceInformer = informers.of(namespaces);
  let watching = false;
  let applied = '';
  let causes: Cause[] = [];

  async function sync(): Promise<void> {
    const script = buildPolicyRules(nodeName, {
      policies: policies.lister.list(),
      pods: podInformer.lister.list(),
      namespaces: namespaceInformer.lister.list(),
    });
    if (script === applied) return;
    const syncCauses = causes;
    causes = [];
    const held = env.trace.gate({
      gate: 'sync proxy',
      context: env.trace.span(),
      subject: { apiVersion: 'v1', kind: 'Node', name: nodeName },
      causes: syncCauses,
      saw: { networkPolicies: policies.lister.size },
      intents: [{ type: 'syncPolicyRules' }],
      detail: { bytes: script.length },
    });
    if (held) await held;
    try {
      await os.applyNftables(script);
    } catch (error) {
      if (policies.lister.size > 0) reportRejectedRules(recorder, nodeName, notEnforced, error);
      throw error;
    }
    applied = script;
  }

  const runner = new BoundedFrequencyRunner({ clock: env.clock, minIntervalMs, retryMs, run: sync });
  const changed = (object: KubernetesObject) => {
    causes = [...causes, causeOf(object)].slice(-maxCauses);
    runner.request();
  };
  const handler = {
    onAddOrUpdate: changed,
    onDelete: changed,
  };

  /** Starts watching pods and namespaces when the first policy appears. */
  function watch(): void {
    if (watching) return;
    watching = true;
    void podInformer.run(signal);
    void namespaceInformer.run(signal);
    void Promise.all([podInformer.synced(), namespaceInformer.synced()]).then(() => {
      podInformer.addHandler(handler);
      namespaceInformer.addHandler(handler);
      policies.addHandler(handler);
      runner.request();
    });
  }

  policies.addHandler({ onAdd: watch });
  void policies.run(signal);
  if (options.hasOldRules)
    void policies.synced().then(() => {
      if (policies.lister.size === 0) runner.request();
    });
  return {
    async stop() {
      stopping.abort();
      runner.stop();
    },
  };
}
