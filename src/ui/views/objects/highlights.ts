// Locates a step's reads and writes in the graph.

import type { ObjectKey } from '../../state/kube.ts';
import type { Activity, Write } from './activity.ts';
import { indexEdges } from './grouping.ts';
import { findNode, type GraphNode, idOf, type ObjectGraph, reachable } from './types.ts';

export interface Highlight {
  /** Set on the one node that carries the actor's name. */
  actor?: string;
  read: boolean;
  writes: Write[];
  /** The members of a group that the step names. */
  names: Set<string | undefined>;
  /** Set on the object that violates a property of an assignment. */
  violation?: string;
}

/** Marks one object as wrong. `detail` is its field, or what happened to it. */
export function violationHighlights(graph: ObjectGraph, key: ObjectKey, detail?: string): Map<string, Highlight> {
  const node = findNode(graph, key);
  if (!node) return new Map();
  const parts: string[] = [];
  if (node.type === 'group' && key.name) parts.push(key.name);
  if (detail) parts.push(detail);
  const violation = parts.join(': ') || 'violation';
  const highlight: Highlight = { read: false, writes: [], names: new Set([key.name]), violation };
  return new Map([[node.id, highlight]]);
}

/** Adds an outline for each dependent, other than a pod, that is about to be created. */
export function withPlanned(graph: ObjectGraph, activity: Activity | undefined): ObjectGraph {
  let { nodes, edges } = graph;
  for (const { verb, kind, namespace, name, source, revision } of activity?.writes ?? []) {
    if (verb !== 'create' || revision || kind === 'Pod' || !source) continue;
    const owner = findNode(graph, source);
    const key = { kind, namespace, name: name ?? `${source.name}-…` };
    const id = name ? idOf(key) : `${kind}s of ${idOf(source)}`;
    if (!owner || findNode(graph, key) || nodes.some((node) => node.id === id)) continue;
    nodes = [...nodes, { ...key, id, type: 'planned', objects: [] }];
    edges = [...edges, { from: owner.id, to: id, type: 'owns', state: 'idle' }];
  }
  return nodes === graph.nodes ? graph : { nodes, edges };
}

/** Highlights by node ID, starting with the actor's node. */
export function highlightsOf(graph: ObjectGraph, activity: Activity | undefined): Map<string, Highlight> {
  const highlights = new Map<string, Highlight>();
  if (!activity) return highlights;
  const { targets } = indexEdges(graph.edges.filter(({ type }) => type !== 'uses'));
  const related = (node: GraphNode | undefined, kinds: readonly string[]) => {
    const ids = reachable(node ? targets(node.id) : [], targets);
    return graph.nodes.filter(({ id, kind }) => ids.has(id) && kinds.includes(kind));
  };
  const highlight = ({ id }: GraphNode, name?: string) => {
    const found: Highlight = highlights.get(id) ?? { read: false, writes: [], names: new Set() };
    if (highlights.size === 0) found.actor = activity.actor;
    highlights.set(id, found);
    found.names.add(name);
    return found;
  };

  for (const read of activity.reads) {
    const node = findNode(graph, read);
    if (node) highlight(node, read.name).read = true;
    for (const other of related(node, read.related))
      if (other.objects.length > 0 || other.owner) highlight(other).read = true;
  }
  for (const write of activity.writes) {
    const { kind, name, source } = write;
    let node = name ? findNode(graph, { ...write, name }) : undefined;
    // A pod that does not exist yet, or any longer, belongs to the box of the reconciled owner.
    if (!node && source && (!name || kind === 'Pod')) node = related(findNode(graph, source), [kind])[0];
    if (node) highlight(node, name).writes.push(write);
  }
  // What the step creates cannot have been read.
  for (const { id, type } of graph.nodes) {
    const found = highlights.get(id);
    if (type !== 'group' && found?.writes.some(({ verb }) => verb === 'create')) found.read = false;
  }
  return highlights;
}
