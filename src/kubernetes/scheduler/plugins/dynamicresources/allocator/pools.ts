// The device pools accessible from a node. Upstream: structured/internal pools.
//
// Invariants: only a pool's latest generation is used. Nothing is allocated from an incomplete or invalid pool.

import { compareStrings } from '../../../../../base/lib/compare-strings.ts';
import type { Device, Node, NodeSelector, ResourceSlice } from '../../../../api/generated/types.ts';
import { nodeSelectorMatches } from '../../../../client/index.ts';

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

const hasDuplicates = (names: string[]) => new Set(names).size < names.length;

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

interface NodeSelection {
  nodeName?: string;
  allNodes?: boolean;
  nodeSelector?: NodeSelector;
}

function selectsNode({ nodeName, allNodes, nodeSelector }: NodeSelection, node: Node): boolean {
  if (nodeName) return nodeName === node.metadata.name;
  return allNodes === true || (nodeSelector !== undefined && nodeSelectorMatches(nodeSelector, node));
}

const hasSharedCounters = ({ spec }: ResourceSlice) => (spec.sharedCounters ?? []).length > 0;

function devicesFor({ spec }: ResourceSlice, node: Node): readonly Device[] {
  const { devices = [], perDeviceNodeSelection } = spec;
  if (perDeviceNodeSelection) return devices.filter((device) => selectsNode(device, node));
  return selectsNode(spec, node) ? devices : [];
}

export function poolsFor(node: Node, generations: ReadonlyMap<string, readonly ResourceSlice[]>): Pool[] {
  const pools: Pool[] = [];
  const deferred: Pool[] = [];
  for (const [id, slices] of generations) {
    const accessible = slices.filter(
      (slice) => hasSharedCounters(slice) || selectsNode(slice.spec, node) || devicesFor(slice, node).length > 0,
    );
    if (accessible.length === 0) continue;
    const count = slices[0]?.spec.pool.resourceSliceCount;
    const complete = accessible.length === count || slices.length === count;
    const pool: Pool = { id, problem: undefined, slices, candidates: [] };
    if (!complete) {
      pool.problem = 'incomplete';
    } else if (isInvalid(accessible, slices)) {
      pool.problem = 'invalid';
    } else {
      pool.candidates = accessible.flatMap((slice) =>
        devicesFor(slice, node).map((device) => ({ id: `${id}/${device.name}`, device, slice, pool })),
      );
    }
    // Pools with binding conditions delay the pod, so try them last.
    if (pool.candidates.some(({ device }) => device.bindingConditions)) deferred.push(pool);
    else pools.push(pool);
  }
  return [...pools, ...deferred];
}

/** Detects duplicate names and references to missing counters. */
function isInvalid(accessible: readonly ResourceSlice[], all: readonly ResourceSlice[]): boolean {
  const names = accessible.flatMap(({ spec }) => (spec.devices ?? []).map(({ name }) => name));
  const sets = all.flatMap(({ spec }) => spec.sharedCounters ?? []);
  if (hasDuplicates(names) || hasDuplicates(sets.map(({ name }) => name))) return true;

  for (const { spec } of all) {
    for (const { consumesCounters = [] } of spec.devices ?? []) {
      for (const { counterSet, counters } of consumesCounters) {
        const set = sets.find(({ name }) => name === counterSet);
        if (!set) return true;
        if (Object.keys(counters).some((name) => !Object.hasOwn(set.counters, name))) return true;
      }
    }
  }
  return false;
}
