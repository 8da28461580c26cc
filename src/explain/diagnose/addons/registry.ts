// The diagnoses of add-ons. Each is loaded only if the cluster serves one of the add-on's API groups.

import type { ClusterReader, KubeObject } from '../../cluster-reader.ts';
import type { Explanation } from '../../explanation.ts';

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
  /** Objects that may be stuck, for the banner. Called every few seconds. */
  candidates?(reader: ClusterReader): Promise<readonly KubeObject[]>;
}

/** By the add-on's name. */
const registry: Readonly<Record<string, { groups: readonly string[]; load(): Promise<AddonDiagnoses> }>> = {};

export async function addonDiagnoses(reader: ClusterReader): Promise<AddonDiagnoses[]> {
  const served = await reader.groups();
  const present = Object.values(registry).filter(({ groups }) => groups.some((group) => served.includes(group)));
  return Promise.all(present.map(({ load }) => load()));
}
