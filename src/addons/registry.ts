// All add-ons, each after its dependencies.

import type { Addon } from './addon.ts';
import { amd64Emulation } from './amd64-emulation/addon.ts';
import { coreDns } from './coredns/addon.ts';
import { flannel } from './flannel/addon.ts';
import { gatewayApi } from './gateway-api/addon.ts';
import { imageRegistry } from './image-registry/addon.ts';
import { ingressNginx } from './ingress-nginx/addon.ts';
import { istio } from './istio/addon.ts';
import { knativeServing } from './knative-serving/addon.ts';
import { kubeProxy } from './kube-proxy/addon.ts';
import { networkPolicy } from './network-policy/addon.ts';
import { prometheus } from './prometheus/addon.ts';

export const addons: readonly Addon[] = [
  coreDns,
  networkPolicy,
  kubeProxy,
  ingressNginx,
  gatewayApi,
  knativeServing,
  istio,
  flannel,
  imageRegistry,
  prometheus,
  amd64Emulation,
];

/** The add-ons that users can enable and disable. */
export const listedAddons = addons.filter(({ internal }) => !internal);

/** Finds an add-on by name or alias. Throws an error that lists the choices. */
export function findAddon(name: string): Addon {
  const addon = listedAddons.find((each) => each.name === name || each.aliases?.includes(name));
  if (addon) return addon;
  throw new Error(
    `unknown add-on ${JSON.stringify(name)}: choose from ${listedAddons.map((each) => each.name).join(', ')}`,
  );
}

/** The named add-ons and their dependencies, in the order of installation. */
export function withDependencies(names: readonly string[]): Addon[] {
  const needed = new Set(names);
  // The loop also visits the names that it adds, so indirect dependencies are included.
  for (const name of needed)
    for (const other of addons.find((each) => each.name === name)?.dependencies ?? []) needed.add(other);
  return addons.filter(({ name }) => needed.has(name));
}
