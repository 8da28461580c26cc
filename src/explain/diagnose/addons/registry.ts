// The diagnoses of add-ons, loaded on demand.

import { addonSpecOf } from '../../../api/addon-state.ts';
import { splitKind } from '../../../api/qualified-kind.ts';
import type { ClusterReader, KubeObject } from '../../cluster-reader.ts';
import type { Explanation, Finding } from '../../explanation.ts';

type Explain = (
  reader: ClusterReader,
  object: KubeObject,
) => Explanation | undefined | Promise<Explanation | undefined>;

export interface AddonDiagnoses {
  /**
   * By qualified kind: "Service.serving.knative.dev". An entry for a built-in kind, such as "Service", takes
   * precedence over the general diagnosis, and returns undefined for objects that do not concern the add-on.
   */
  byKind: Readonly<Record<string, Explain>>;
  /** Problems of an object of any kind that its diagnosis does not show. Not called for the banner. */
  warnings?(reader: ClusterReader, object: KubeObject): Promise<Finding[]>;
  /** Objects that may be stuck, for the banner. Called every few seconds. */
  candidates?(reader: ClusterReader): Promise<readonly KubeObject[]>;
}

/** By the add-on's name. */
const registry: Readonly<Record<string, { groups: readonly string[]; load(): Promise<AddonDiagnoses> }>> = {
  'knative-serving': {
    groups: ['serving.knative.dev'],
    load: async () => (await import('./knative-serving/index.ts')).diagnoses,
  },
  // No groups: the analyzers know this mesh's limits, which do not hold for Istio on a real cluster.
  istio: { groups: [], load: async () => (await import('./istio/index.ts')).diagnoses },
  'gateway-api': {
    groups: ['gateway.networking.k8s.io'],
    load: async () => (await import('./gateway-api/index.ts')).diagnoses,
  },
};

/** Those of the enabled add-ons, and of the one that the qualified kind belongs to. */
export async function addonDiagnoses(reader: ClusterReader, kind = ''): Promise<AddonDiagnoses[]> {
  const state = await reader.addonState();
  const needed = Object.entries(registry).filter(
    ([name, { groups }]) => addonSpecOf(state, name)?.state === 'enabled' || groups.includes(splitKind(kind).group),
  );
  return Promise.all(needed.map(([, { load }]) => load()));
}
