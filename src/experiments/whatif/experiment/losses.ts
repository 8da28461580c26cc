// What a set of disruptions powers off.

import type { Disruption } from '../report.ts';
import type { ScenarioNode } from '../scenario.ts';

export interface Losses {
  /** They stay lost. */
  nodes: ReadonlySet<string>;
  /** `permanent`: etcd has lost its quorum with those nodes. */
  controlPlane: 'none' | 'temporary' | 'permanent';
}

export function lostNodesOf(disruption: Disruption): readonly string[] {
  if (disruption.type === 'loseNode') return [disruption.node];
  if (disruption.type === 'loseRack' || disruption.type === 'loseZone') return disruption.nodes;
  return [];
}

export function lossesOf(disruptions: readonly Disruption[], nodes: readonly ScenarioNode[]): Losses {
  const lost = new Set(disruptions.flatMap(lostNodesOf));
  const members = nodes.filter(({ controlPlane }) => controlPlane);
  const survivors = members.filter(({ name }) => !lost.has(name));
  const losesQuorum = members.length > 0 && survivors.length <= members.length / 2;
  if (losesQuorum) return { nodes: lost, controlPlane: 'permanent' };
  const hasOutage = disruptions.some(({ type }) => type === 'loseControlPlane');
  return { nodes: lost, controlPlane: hasOutage ? 'temporary' : 'none' };
}
