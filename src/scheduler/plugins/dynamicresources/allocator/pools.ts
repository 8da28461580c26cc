// The device pools accessible from a node. Upstream: structured/internal pools.
//
// Invariants: only a pool's latest generation is used. Nothing is allocated from an incomplete or invalid pool.

import type { Device, Node, NodeSelector, ResourceSlice } from '../../../../api/generated/types.ts';
import { nodeSelectorMatches } from '../../../../client/index.ts';
import { compareStrings } from '../../../../lib/compare-strings.ts';

export interface Candidate {
  /** "driver/pool/device" */
  id: string;
  device: Device;
  slice: ResourceSlice;
  pool: Pool;
}

export interface Pool {
  /** "driver/pool" */
  id: string;
  problem: 'incomplete' | 'invalid' | undefined;
  /** All ResourceSlices of the generation, including those of other nodes. */
  slices: readonly ResourceSlice[];
  /** The devices that the node can use, in the order in which they are tried. */
  candidates: readonly Candidate[];
}

/** The newest generation of each pool, in the order in which pools are tried. */
export function newestGenerations(slices: readonly ResourceSlice[]): Map<string, ResourceSlice[]> {
  const pools = new Map<string, ResourceSlice[]>();
  for (const slice of slices) {
    const { driver, pool } = slice.spec;
    const id = `${driver}/${pool.name}`;
    const known = pools.get(id);
    const generation = known?.[0]?.spec.pool.generation ?? -1;
    if (pool.generation > generation) pools.set(id, [slice]);
    else if (pool.generation === generation) known?.push(slice);
  }
  for (const each of pools.values()) each.sort((a, b) => compareStrings(a.metadata.name, b.metadata.name));
  return new Map([...pools].sort(([a], [b]) => compareStrings(a, b)));
}

interface Reach {
  nodeName?: string;
  allNodes?: boolean;
  nodeSelector?: NodeSelector;
}

function reaches({ nodeName, allNodes, nodeSelector }: Reach, node: Node): boolean {
  if (nodeName) return nodeName === node.metadata.name;
  return allNodes === true || (nodeSelector !== undefined && nodeSelectorMatches(nodeSelector, node));
}

const isCounters = ({ spec }: ResourceSlice) => (spec.sharedCounters ?? []).length > 0;

function devicesFor({ spec }: ResourceSlice, node: Node): readonly Device[] {
  const { devices = [], perDeviceNodeSelection } = spec;
  if (perDeviceNodeSelection) return devices.filter((device) => reaches(device, node));
  return reaches(spec, node) ? devices : [];
}

export function poolsFor(node: Node, generations: ReadonlyMap<string, readonly ResourceSlice[]>): Pool[] {
  const pools: Pool[] = [];
  const waiting: Pool[] = [];
  for (const [id, slices] of generations) {
    const here = slices.filter(
      (slice) => isCounters(slice) || reaches(slice.spec, node) || devicesFor(slice, node).length > 0,
    );
    if (here.length === 0) continue;
    const count = slices[0]?.spec.pool.resourceSliceCount;
    const complete = here.length === count || slices.length === count;
    const pool: Pool = { id, problem: undefined, slices, candidates: [] };
    if (!complete) pool.problem = 'incomplete';
    else if (contradictsItself(here, slices)) pool.problem = 'invalid';
    else
      pool.candidates = here.flatMap((slice) =>
        devicesFor(slice, node).map((device) => ({ id: `${id}/${device.name}`, device, slice, pool })),
      );
    // Pools with binding conditions delay the pod, so try them last.
    const slow = pool.candidates.some(({ device }) => device.bindingConditions);
    (slow ? waiting : pools).push(pool);
  }
  return [...pools, ...waiting];
}

/** Detects duplicate names and references to missing counters. */
function contradictsItself(here: readonly ResourceSlice[], all: readonly ResourceSlice[]): boolean {
  const names = here.flatMap(({ spec }) => (spec.devices ?? []).map(({ name }) => name));
  const sets = all.flatMap(({ spec }) => spec.sharedCounters ?? []);
  if (new Set(names).size < names.length || new Set(sets.map(({ name }) => name)).size < sets.length) return true;
  return all.some(({ spec }) =>
    spec.devices?.some(({ consumesCounters = [] }) =>
      consumesCounters.some(({ counterSet, counters }) => {
        const set = sets.find(({ name }) => name === counterSet);
        return !set || Object.keys(counters).some((name) => !Object.hasOwn(set.counters, name));
      }),
    ),
  );
}
