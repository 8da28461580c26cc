// Keeps large graphs legible: merges similar objects into groups, and splits a graph into applications.

import { byRevision } from '../../../kubernetes/api/helpers/deployment-revision.ts';
import { indirectPodOwnerKinds } from './summary.ts';
import { type GraphEdge, type GraphNode, type ObjectGraph, reachable } from './types.ts';

const maxUngrouped = 4;

export function indexEdges(edges: readonly GraphEdge[]) {
  const byFrom = Map.groupBy(edges, ({ from }) => from);
  const byTo = Map.groupBy(edges, ({ to }) => to);
  const outgoing = (id: string) => byFrom.get(id) ?? [];
  const incoming = (id: string) => byTo.get(id) ?? [];
  return {
    outgoing,
    incoming,
    targets: (id: string) => outgoing(id).map(({ to }) => to),
    sources: (id: string) => incoming(id).map(({ from }) => from),
  };
}

/** The edge that is drawn for several between the same nodes. */
function representative(edges: readonly GraphEdge[]): GraphEdge {
  return edges.find(({ state }) => state === 'broken') ?? edges.find(({ state }) => state === 'ok') ?? edges[0]!;
}

/** Merges objects of one kind that have the same neighbours. Workloads and broken targets stay apart. */
function merge({ nodes, edges }: ObjectGraph): ObjectGraph {
  const { sources, targets } = indexEdges(edges);
  const candidates = nodes.filter(
    ({ type, kind, problem }) => type === 'object' && !problem && !indirectPodOwnerKinds.includes(kind),
  );
  const similar = Map.groupBy(candidates, ({ id, kind, namespace }) => {
    const neighbours = [...sources(id), ...(kind === 'PersistentVolumeClaim' ? [] : targets(id))];
    return `Group of ${kind} ${namespace ?? ''} ${neighbours.sort()}`;
  });
  const groups = new Map<string, GraphNode>();
  for (const [id, members] of similar) {
    if (members.length <= maxUngrouped) continue;
    const group: GraphNode = {
      ...members[0]!,
      id,
      name: '',
      type: 'group',
      objects: members.flatMap(({ objects }) => objects),
    };
    for (const member of members) groups.set(member.id, group);
  }
  if (groups.size === 0) return { nodes, edges };
  const moved = edges.map((edge) => ({
    ...edge,
    from: groups.get(edge.from)?.id ?? edge.from,
    to: groups.get(edge.to)?.id ?? edge.to,
  }));
  const parallelEdges = Map.groupBy(moved, ({ from, to }) => `${from}>${to}`);
  return {
    nodes: [...new Set(nodes.map((node) => groups.get(node.id) ?? node))],
    edges: [...parallelEdges.values()].map(representative),
  };
}

/** The second pass merges the PersistentVolumes of merged claims. */
export const groupSimilar = (graph: ObjectGraph): ObjectGraph => merge(merge(graph));

const collator = new Intl.Collator('en', { numeric: true });
export const compareText = collator.compare;

/** A group of pods counts as created with its owner, and an absent object as the newest. */
const createdAt = ({ owner, objects }: GraphNode) => (owner ?? objects[0])?.metadata.creationTimestamp ?? '9999';

/** The connected components. They and their nodes are ordered by age, so that new objects go last. */
export function components({ nodes, edges }: ObjectGraph): ObjectGraph[] {
  const { sources, targets, outgoing } = indexEdges(edges);
  const ordered = nodes.toSorted(
    (a, b) =>
      compareText(createdAt(a), createdAt(b)) || byRevision(a.objects[0], b.objects[0]) || compareText(a.id, b.id),
  );
  const roots = new Map<string, string>();
  const neighbours = (id: string) => [...sources(id), ...targets(id)];
  for (const { id } of ordered) {
    if (roots.has(id)) continue;
    for (const member of reachable([id], neighbours)) roots.set(member, id);
  }
  return [...Map.groupBy(ordered, ({ id }) => roots.get(id)).values()].map((members) => ({
    nodes: members,
    edges: members.flatMap(({ id }) => outgoing(id)),
  }));
}

export interface Application extends ObjectGraph {
  id: string;
  name: string;
  namespace?: string | undefined;
}

/**
 * An application is a set of workloads joined by ownership or a Service. Routes, policies, configuration and storage
 * appear in every application that they concern, so sharing one does not join two applications.
 */
export function applicationsOf({ nodes, edges }: ObjectGraph): Application[] {
  const ofType = (...types: GraphEdge['type'][]) => edges.filter(({ type }) => types.includes(type));
  const all = indexEdges(edges);
  const upstream = indexEdges(ofType('routes to', 'applies to'));
  const downstream = indexEdges(ofType('uses'));
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const remaining = new Set(byId.keys());
  const extend = (core: Iterable<string>): ObjectGraph => {
    const ids = reachable(core, (id) => [...upstream.sources(id), ...downstream.targets(id)]);
    for (const id of ids) remaining.delete(id);
    return {
      nodes: [...ids].map((id) => byId.get(id)!),
      edges: [...ids].flatMap(all.outgoing).filter(({ to }) => ids.has(to)),
    };
  };
  const applications = components({ nodes, edges: ofType('owns', 'scales', 'selects', 'lists') })
    .filter((core) => core.nodes.some(({ kind }) => ['Pod', ...indirectPodOwnerKinds].includes(kind)))
    .map((core): Application => {
      const roots = core.nodes.filter(({ id }) => all.incoming(id).every(({ type }) => type !== 'owns'));
      const root = roots.find(({ kind }) => kind === 'Service') ?? roots[0] ?? core.nodes[0]!;
      const { id, namespace } = root;
      // The node for a selector that matches nothing is named by the selector, so use the object that has it.
      const [referrer] = root.type === 'missing' ? upstream.sources(id) : [];
      const { name } = referrer ? byId.get(referrer)! : root;
      return { id, name: name || 'Pods without an owner', namespace, ...extend(core.nodes.map((node) => node.id)) };
    });
  if (remaining.size > 0) applications.push({ id: 'other', name: 'Other objects', ...extend(remaining) });
  return applications;
}
