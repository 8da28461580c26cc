// Describes a push for the trace: what triggered it, which parts of the configuration change, and for which proxies.

import type { ControllerIntent } from '../../../base/env/intent.ts';
import type { Cause } from '../../../base/env/trace.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { keyOf, referenceTo } from '../../../kubernetes/client/index.ts';
import type { MeshProxyConfig } from '../proxy/config.ts';

export interface Update {
  pod: Pod;
  config: MeshProxyConfig;
  previous: MeshProxyConfig | undefined;
}

const parts: Record<string, (config: MeshProxyConfig) => unknown> = {
  listeners: ({ listeners }) => listeners,
  routes: ({ routes }) => routes,
  clusters: ({ clusters }) => clusters.map(({ endpoints, ...settings }) => settings),
  endpoints: ({ clusters }) =>
    clusters.filter(({ endpoints }) => endpoints.length > 0).map(({ name, endpoints }) => ({ name, endpoints })),
  'security policies': ({ security }) => security,
  'telemetry settings': ({ telemetry }) => telemetry,
};

const podsOf = (updates: Update[]) => (updates.length === 1 ? keyOf(updates[0]!.pod) : updates.length);

function changedPartsOf(updates: Update[]): string[] {
  const names: string[] = [];
  for (const [name, select] of Object.entries(parts)) {
    const serialize = (config: MeshProxyConfig) => JSON.stringify(select(config));
    if (updates.some(({ config, previous }) => previous && serialize(config) !== serialize(previous))) names.push(name);
  }
  return names;
}

function objectsOf(causes: readonly Cause[]) {
  const objects = [];
  for (const cause of causes) {
    if ('object' in cause && cause.object) objects.push(cause.object);
  }
  return objects;
}

/** `updates` must not be empty. `proxies` counts all proxies of the mesh. */
export function pushPlan(updates: Update[], proxies: number, causes: readonly Cause[]) {
  const added = updates.filter(({ previous }) => !previous);
  const changed = updates.filter(({ previous }) => previous);
  const changedParts = changedPartsOf(changed);
  const objects = changed.length > 0 ? objectsOf(causes) : [];
  const intent: ControllerIntent[] = [];
  if (changed.length > 0) intent.push({ type: 'pushProxyConfig', parts: changedParts, pods: podsOf(changed) });
  if (added.length > 0) intent.push({ type: 'prepareProxyConfig', pods: podsOf(added) });
  return {
    subject:
      objects.findLast(({ apiVersion }) => apiVersion?.includes('.istio.io/')) ??
      objects.findLast(({ kind }) => kind !== 'Pod') ??
      objects.at(-1) ??
      referenceTo(updates[0]!.pod),
    saw: {
      proxies,
      outdated: changed.length,
      unconfigured: added.length,
      changedObjects: new Set(objects.map(({ uid }) => uid)).size,
    },
    intent,
  };
}
