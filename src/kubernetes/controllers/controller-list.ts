// Reads a list of controllers, as for kube-controller-manager's --controllers.

import { controllers, enabledControllers } from './registry.ts';

/** Upstream's older names, where they are not just the name without its suffix and hyphens. */
const aliases: Record<string, string> = {
  attachdetach: 'persistentvolume-attach-detach-controller',
  csrapproving: 'certificatesigningrequest-approving-controller',
  csrcleaner: 'certificatesigningrequest-cleaner-controller',
  csrsigning: 'certificatesigningrequest-signing-controller',
  endpoint: 'endpoints-controller',
  horizontalpodautoscaling: 'horizontal-pod-autoscaler-controller',
  podgc: 'pod-garbage-collector-controller',
  'pv-protection': 'persistentvolume-protection-controller',
  'pvc-protection': 'persistentvolumeclaim-protection-controller',
};

const shortName = (name: string) => name.replace(/-controller$/, '').replaceAll('-', '');

function fullName(given: string): string {
  const known = Object.keys(controllers);
  const name = Object.hasOwn(aliases, given)
    ? aliases[given]
    : known.find((each) => shortName(each) === shortName(given));
  if (name) return name;
  throw new Error(`${JSON.stringify(given)} is not in the list of known controllers: ${known.join(', ')}`);
}

/** Returns the names of those that run. A list that only switches controllers off leaves the others on. */
export function readControllerList(list: readonly string[]): string[] {
  const entries = list.map((entry) => {
    if (entry === '*') return entry;
    return entry.startsWith('-') ? `-${fullName(entry.slice(1))}` : fullName(entry);
  });
  const onlyDisables = entries.length > 0 && entries.every((entry) => entry.startsWith('-'));
  return enabledControllers(onlyDisables ? ['*', ...entries] : entries);
}

/** An add-on's pods must become ready before the user can start a replacement for any of these. */
const neededByAddons = [
  'deployment-controller',
  'endpointslice-controller',
  'node-ipam-controller',
  'node-lifecycle-controller',
  'replicaset-controller',
  'serviceaccount-controller',
];

export function checkControllersForAddons(enabled: readonly string[] | undefined): void {
  const missing = neededByAddons.filter((name) => enabled?.includes(name) === false);
  if (missing.length > 0) throw new Error(`add-ons need controllers that are switched off: ${missing.join(', ')}`);
}
