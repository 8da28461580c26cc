// A cut is an injected network fault that blocks all traffic between two ends, in both directions. An end is a process,
// a rack, or '*' for every peer.
//
// This file reads a list of cuts. It is separate from partitions.ts, because the first paint needs it.

import type { Cluster, Cut } from './cluster.ts';
import { nodesInRack, processesOn } from './config/config.ts';

/** Whether one of `cuts` separates a process or rack from everything else. */
export const isCutOff = (cuts: readonly Cut[], name: string): boolean =>
  cuts.some(({ a, b }) => (a === name && b === '*') || (a === '*' && b === name));

function connectedComponents(names: readonly string[], reaches: (a: string, b: string) => boolean): string[][] {
  const components: string[][] = [];
  const unvisited = new Set(names);
  for (const first of unvisited) {
    unvisited.delete(first);
    // The component is also the queue of a breadth-first search.
    const component = [first];
    for (const member of component) {
      for (const other of unvisited) {
        if (!reaches(member, other)) continue;
        unvisited.delete(other);
        component.push(other);
      }
    }
    components.push(component);
  }
  return components;
}

/**
 * The processes outside the largest connected component, or cut from most of it. No process relays traffic, so one
 * neighbour that reaches both sides does not end a partition.
 */
export function cutOff(names: readonly string[], cuts: readonly Cut[]): ReadonlySet<string> {
  if (cuts.length === 0) return new Set();
  const disconnected = new Set<string>();
  const cutLinks = new Set<string>();
  for (const { a, b } of cuts) {
    if (a === '*') disconnected.add(b);
    else if (b === '*') disconnected.add(a);
    else cutLinks.add(`${a} ${b}`).add(`${b} ${a}`);
  }
  const reaches = (a: string, b: string) => !disconnected.has(a) && !disconnected.has(b) && !cutLinks.has(`${a} ${b}`);

  const groups = connectedComponents(names, reaches);
  const largest = groups.reduce((best, group) => (group.length > best.length ? group : best), []);
  const isIsolated = (name: string) =>
    largest.filter((other) => other !== name && !reaches(name, other)).length > (largest.length - 1) / 2;
  return new Set(names.filter((name) => !largest.includes(name) || isIsolated(name)));
}

/** The processes that are partitioned from most others, and the racks that are cut off. */
export function awayIn(cluster: Pick<Cluster, 'config' | 'faults' | 'processes'>): Set<string> {
  const { config, faults } = cluster;
  const names = cluster.processes().map(({ name }) => name);
  const racks = (config.racks ?? []).map(({ name }) => name).filter((rack) => isCutOff(faults.cuts, rack));
  const away = [...cutOff(names, faults.cuts), ...racks.flatMap((rack) => [rack, ...nodesInRack(config, rack)])];
  return new Set(away.flatMap((name) => [name, ...processesOn(config, name)]));
}
