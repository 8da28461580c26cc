// Decides which disruptions a run tries, and from which states. The plan depends only on the scenario and the options.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { zoneLabel } from '../../../cluster/config/config.ts';
import { podIndexLabel, podNameLabel } from '../../../kubernetes/controllers/statefulset/identity.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { selectsWorkload } from '../input/services.ts';
import { rolloutReplacesNoPod } from '../input/update-strategy.ts';
import { objectKey, ofKind } from '../input/workloads.ts';
import type { Disruption, Report, RunOptions, Variant } from '../report.ts';
import { keyOf, type ObjectName, type Scenario, type ScenarioNode } from '../scenario.ts';
import { webhookServerLosses } from '../simulation/webhook-servers.ts';
import { lostNodesOf } from './losses.ts';
import { packingsOf } from './packings.ts';
import { pairsOf } from './pairs.ts';
import { releasesOf } from './releases.ts';
import { scalingDisruptions, startsAtPeak } from './scaling.ts';
import { oneSeedTest } from './seeds.ts';
import type { Trial } from './trials.ts';
import { manifestsOf } from './workloads.ts';

const kindsWithRollouts = ['Deployment', 'StatefulSet', 'DaemonSet'];

export interface Plan {
  /** The disruptions of each row. The first row has none: it finds what is wrong from the start. */
  rows: Disruption[][];
  pairs?: Report['pairs'];
}

export function planRows(scenario: Scenario, { faults, budget }: RunOptions): Plan {
  const singles = singlesOf(scenario);
  const rows = [[], ...singles.map((disruption) => [disruption])];
  if (faults === 1) return { rows };
  let possible = 0;
  for (const pair of pairsOf(scenario, singles)) {
    if (possible < budget) rows.push(pair);
    possible++;
  }
  return { rows, pairs: { possible, tried: Math.min(possible, budget), budget } };
}

/** The simulations of these rows: with each seed, with the worst placements, and with a slow start. */
export function trialsOf(scenario: Scenario, rows: readonly Disruption[][], seeds: number): Trial[] {
  const likely = Array.from({ length: seeds }, (_, index): Variant => ({ seed: index + 1 }));
  const slow = scenario.workloads.some(({ slowStartupMs }) => slowStartupMs) ? [{ seed: 1, isSlowStart: true }] : [];
  const needsOneSeed = oneSeedTest(scenario);
  return rows.flatMap((disruptions) => {
    const packed = packingsOf(scenario, disruptions).map((packing) => ({ seed: 1, packing }));
    const peak = disruptions.some(startsAtPeak) && { isAtPeak: true };
    const seeded = needsOneSeed(disruptions) ? likely.slice(0, 1) : likely;
    return [...seeded, ...packed, ...slow].map((variant) => ({ variant: { ...variant, ...peak }, disruptions }));
  });
}

/** The number of simulations in a run. It enumerates no pairs beyond the budget. */
export function countExperiments(scenario: Scenario, { faults, seeds, budget }: RunOptions): number {
  const singles = singlesOf(scenario);
  const rows = [[], ...singles.map((disruption) => [disruption])];
  const mostRows = rows.length + budget;
  for (const pair of faults === 2 ? pairsOf(scenario, singles) : []) {
    if (rows.length === mostRows) break;
    rows.push(pair);
  }
  return trialsOf(scenario, rows, seeds).length;
}

function singlesOf(scenario: Scenario): Disruption[] {
  const manifestOf = manifestsOf(scenario);
  const withPods = scenario.workloads
    .map(({ kind, namespace, name }): ObjectName => ({ kind, namespace, name }))
    .filter((workload) => manifestOf(workload)?.spec?.replicas !== 0);
  const neverReplaced = new Set(scenario.objects.filter(rolloutReplacesNoPod).map(objectKey));
  const withRollouts = withPods.filter(
    (each) => kindsWithRollouts.includes(each.kind) && !neverReplaced.has(keyOf(each)),
  );
  return [
    ...[...withPods, ...podsWithOwnService(scenario)].map((workload): Disruption => ({ type: 'deletePod', workload })),
    ...webhookServerLosses(scenario),
    ...scenario.nodes.map(({ name }): Disruption => ({ type: 'drainNode', node: name })),
    ...upgradeOf(scenario),
    ...scenario.nodes.map(({ name }): Disruption => ({ type: 'loseNode', node: name })),
    ...domainLosses(scenario.nodes),
    ...withRollouts.map((workload): Disruption => ({ type: 'rollout', workload })),
    ...withRollouts.flatMap((workload) => releasesOf(manifestOf(workload) as unknown as KubeObject, scenario.objects)),
    ...withRollouts.map((workload): Disruption => ({ type: 'badRollout', workload })),
    ...scalingDisruptions(scenario),
    { type: 'loseControlPlane' },
  ];
}

/** With one node, it would only repeat the drain. */
const upgradeOf = ({ nodes }: Scenario): Disruption[] =>
  nodes.length > 1 ? [{ type: 'upgradeNodes', nodes: nodes.map(({ name }) => name) }] : [];

/** A StatefulSet's pods are not interchangeable if Services select them one by one, so each must be deleted. */
function podsWithOwnService({ objects }: Scenario): ObjectName[] {
  const pods = new Map<string, ObjectName>();
  for (const set of ofKind(objects, 'StatefulSet')) {
    if (set.spec?.['replicas'] === 0) continue;
    for (const service of ofKind(objects, 'Service')) {
      if (!selectsWorkload(service, set)) continue;
      const selector = at(service, 'spec', 'selector') as Record<string, string>;
      const index = selector[podIndexLabel];
      const name = index === undefined ? selector[podNameLabel] : `${set.metadata.name}-${index}`;
      if (name === undefined) continue;
      const pod = { kind: 'Pod', namespace: set.metadata.namespace, name };
      pods.set(keyOf(pod), pod);
    }
  }
  return [...pods.values()];
}

/** The loss of each rack, and of each zone that is not also a rack. Nothing survives the loss of every node. */
function domainLosses(all: readonly ScenarioNode[]): Disruption[] {
  const racks = domainsOf(all, ({ rack }) => rack).map(
    ([rack, nodes]): Disruption => ({ type: 'loseRack', rack, nodes }),
  );
  const zones = domainsOf(all, ({ labels }) => labels[zoneLabel]).map(
    ([zone, nodes]): Disruption => ({ type: 'loseZone', zone, nodes }),
  );
  const membersOf = (loss: Disruption) => lostNodesOf(loss).join();
  const rackMembers = new Set(racks.map(membersOf));
  const otherZones = zones.filter((zone) => !rackMembers.has(membersOf(zone)));
  return [...racks, ...otherZones].filter((loss) => lostNodesOf(loss).length < all.length);
}

/** The names of the domains, in order, each with its nodes. */
function domainsOf(
  nodes: readonly ScenarioNode[],
  domainOf: (node: ScenarioNode) => string | undefined,
): [string, string[]][] {
  const domains: [string, string[]][] = [];
  for (const [domain, members] of Map.groupBy(nodes, domainOf))
    if (domain) domains.push([domain, members.map(({ name }) => name)]);
  return domains.sort(([a], [b]) => compareStrings(a, b));
}
