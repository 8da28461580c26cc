// The commands that perform disruptions. Experiments and the lines that learners are shown share their arguments.

import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { formatLabelSelector, formatLabels } from '../../../kubernetes/api/selection/labels.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import { splitImage } from '../input/images.ts';
import { ofKind } from '../input/workloads.ts';
import type { Disruption } from '../report.ts';
import type { ObjectName, Scenario } from '../scenario.ts';
import { lostNodesOf } from './losses.ts';
import { type Release, selectedKeys, selectorField } from './releases.ts';
import { manifestsOf, type Workload } from './workloads.ts';

const missingTag = 'does-not-exist';

const inNamespace = ({ namespace = 'default' }: ObjectName) => (namespace === 'default' ? [] : ['-n', namespace]);
const typeAndName = ({ kind, name }: ObjectName) => `${kind.toLowerCase()}/${name}`;

export function deletePodArgs(pod: ObjectName): string[] {
  return ['delete', 'pod', pod.name, ...inNamespace(pod)];
}

/** A pod that is lost gets no time to shut down. */
export const immediately = ['--force', '--grace-period=0'];

export function drainArgs(node: string): string[] {
  return ['drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--force'];
}

export const uncordonArgs = (node: string): string[] => ['uncordon', node];

export function rolloutArgs(workload: ObjectName): string[] {
  return ['rollout', 'restart', typeAndName(workload), ...inNamespace(workload)];
}

function patchArgs(object: ObjectName, spec: object): string[] {
  return ['patch', typeAndName(object), ...inNamespace(object), '--type=merge', '-p', JSON.stringify({ spec })];
}

/** The workload comes last, as with Helm. A Service that has been edited, and selects none of the labels, is left alone. */
export function releaseCommands(
  { workload, services, policies = [], labels }: Release,
  existing: readonly KubernetesObject[],
): string[][] {
  const valuesOf = (keys: readonly string[]) => Object.fromEntries(keys.map((key) => [key, labels[key]]));
  const ofPolicies = policies.map(({ object, keys }) =>
    patchArgs(object, { [selectorField(object)]: { matchLabels: valuesOf(keys) } }),
  );
  const ofServices = services.flatMap((name) => {
    const service = existing.find(
      ({ metadata }) => metadata.name === name.name && metadata.namespace === name.namespace,
    );
    const selected = selectedKeys(service, Object.keys(labels));
    return selected.length > 0 ? [patchArgs(name, { selector: valuesOf(selected) })] : [];
  });
  return [...ofPolicies, ...ofServices, patchArgs(workload, { template: { metadata: { labels } } })];
}

/** With no load to act on, an autoscaler is moved by its bounds. */
export function pinArgs(autoscaler: ObjectName, replicas: number): string[] {
  const patch = JSON.stringify({ spec: { minReplicas: replicas, maxReplicas: replicas } });
  return ['patch', 'hpa', autoscaler.name, ...inNamespace(autoscaler), '--type=merge', '-p', patch];
}

/** The workload's first container, with an image that cannot be pulled. */
export function brokenContainerOf({ spec }: Workload): { name: string; image: string } {
  const { name = '', image = '' } = spec?.template?.spec?.containers[0] ?? {};
  return { name, image: `${splitImage(image).repository}:${missingTag}` };
}

function badRolloutArgs(workload: ObjectName, manifest: Workload): string[] {
  const { name, image } = brokenContainerOf(manifest);
  return ['set', 'image', typeAndName(workload), `${name}=${image}`, ...inNamespace(workload)];
}

const kubectl = (args: readonly string[]) => ['kubectl', ...args].map(shellQuote).join(' ');

/** A line for the terminal that performs the disruption. One that has to wait between its steps, or needs a file, has none. */
export function commandLineOf(disruption: Disruption, scenario: Pick<Scenario, 'objects'>): string | undefined {
  switch (disruption.type) {
    case 'deletePod':
      return deletionLine(disruption.workload, scenario);
    case 'loseAllPods':
      return lossLine(disruption.workload, scenario);
    case 'drainNode':
      return kubectl(drainArgs(disruption.node));
    case 'loseNode':
    case 'loseRack':
    case 'loseZone':
      return lostNodesOf(disruption)
        .map((node) => `minikube node stop ${shellQuote(node)}`)
        .join('; ');
    case 'rollout':
      return kubectl(rolloutArgs(disruption.workload));
    case 'release':
      return releaseCommands(disruption, ofKind<KubernetesObject>(scenario.objects, 'Service')).map(kubectl).join('; ');
    case 'badRollout': {
      const manifest = manifestsOf(scenario)(disruption.workload);
      return manifest && kubectl(badRolloutArgs(disruption.workload, manifest));
    }
    case 'scaleToMaximum':
    case 'scaleToMinimum':
      return kubectl(pinArgs(disruption.autoscaler, disruption.replicas));
    case 'applyAgain':
    case 'upgradeNodes':
    case 'loseControlPlane':
      return undefined;
  }
}

function selectorText(workload: ObjectName, scenario: Pick<Scenario, 'objects'>): string | undefined {
  const spec = manifestsOf(scenario)(workload)?.spec;
  if (!spec) return undefined;
  return workload.kind === 'ReplicationController'
    ? formatLabels(spec.template?.metadata?.labels ?? {})
    : formatLabelSelector(spec.selector);
}

function lossLine(workload: ObjectName, scenario: Pick<Scenario, 'objects'>): string | undefined {
  const selector = selectorText(workload, scenario);
  if (selector === undefined) return undefined;
  const deletion = kubectl(['delete', 'pods', ...inNamespace(workload), '-l', selector, ...immediately]);
  // The second one takes the replacements that the old pods could still admit.
  return `${deletion}; ${deletion}`;
}

function deletionLine(workload: ObjectName, scenario: Pick<Scenario, 'objects'>): string | undefined {
  if (workload.kind === 'Pod') return kubectl(deletePodArgs(workload));
  const selector = selectorText(workload, scenario);
  if (selector === undefined) return undefined;
  const list = kubectl(['get', 'pods', ...inNamespace(workload), '-l', selector, '-o', 'name']);
  return `${kubectl(['delete', ...inNamespace(workload)])} $(${list} | head -n 1)`;
}
