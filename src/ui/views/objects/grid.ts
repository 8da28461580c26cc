// Assigns each node of a connected graph a column and a row.
//
// dagre (common/graph) centres parents and reorders siblings, so one new ReplicaSet would move every card. Here owners
// are aligned with their oldest dependent, and new nodes take free cells.

import { indexEdges } from './grouping.ts';
import { indirectPodOwnerKinds } from './summary.ts';
import { type GraphEdge, type GraphNode, type ObjectGraph, reachable } from './types.ts';

export interface Cell {
  column: number;
  row: number;
}

const isNetwork = ({ kind }: GraphNode) =>
  /^(Service|EndpointSlice|Ingress|NetworkPolicy|PodDisruptionBudget)$|\.networking\.\w+\.io$/.test(kind);

/** Sources come before their targets, except along an edge that closes a cycle. */
export function topologicalOrder({ nodes, edges }: ObjectGraph): string[] {
  const { targets } = indexEdges(edges);
  const seen = new Set<string>();
  const finished: string[] = [];
  const visit = (id: string) => {
    if (seen.has(id)) return;
    seen.add(id);
    targets(id).forEach(visit);
    finished.push(id);
  };
  for (const { id } of nodes) visit(id);
  return finished.reverse();
}

function indexGraph({ nodes, edges }: ObjectGraph) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const order = topologicalOrder({ nodes, edges });
  const position = new Map(order.map((id, index) => [id, index]));
  const forward = edges.filter(({ from, to }) => position.get(from)! < position.get(to)!);
  const network = new Set(nodes.filter(isNetwork).map(({ id }) => id));
  return { nodes, edges, byId, order, network, ...indexEdges(forward) };
}

type IndexedGraph = ReturnType<typeof indexGraph>;

/** With `facing`, Services and routes are mirrored to the far side of the pods. `nodes` must be ordered by age. */
export function assignCells(graph: ObjectGraph, facing: boolean): Map<string, Cell> {
  const indexed = indexGraph(graph);
  return assignRows(indexed, assignColumns(indexed, facing));
}

function assignColumns(graph: IndexedGraph, facing: boolean): Map<string, number> {
  const { edges, byId, order, network, incoming, outgoing, sources } = graph;
  const kindOf = (id: string) => byId.get(id)!.kind;

  // Columns stay free for the ReplicaSet, pods and EndpointSlice that are yet to be created.
  const columnsToPods = (id: string) => (indirectPodOwnerKinds.includes(kindOf(id)) ? 2 : 0);
  const length = ({ from, to, type }: GraphEdge) => {
    if (type === 'uses') return 1 + columnsToPods(from);
    if (type !== 'selects' && type !== 'applies to') return 1;
    const skipsEndpointSlice = kindOf(from) === 'Service' && kindOf(to) !== 'EndpointSlice';
    return (skipsEndpointSlice ? 2 : 1) - columnsToPods(to);
  };
  const columns = new Map<string, number>();
  const column = (id: string) => columns.get(id)!;
  const afterSources = (id: string) => Math.max(...incoming(id).map((edge) => column(edge.from) + length(edge)));
  const beforeTargets = (id: string) => Math.min(...outgoing(id).map((edge) => column(edge.to) - length(edge)));

  // Start as far left as possible. Then move sources next to their targets, and leaves next to their sources.
  for (const id of order) columns.set(id, Math.max(0, afterSources(id)));
  for (const id of order.toReversed()) {
    if (outgoing(id).length > 0) columns.set(id, beforeTargets(id));
  }
  for (const id of order) {
    if (outgoing(id).length === 0 && incoming(id).length > 0) columns.set(id, afterSources(id));
  }

  const podColumns = order
    .filter((id) => byId.get(id)?.type !== 'missing' && (kindOf(id) === 'Pod' || columnsToPods(id)))
    .map((id) => column(id) + columnsToPods(id));
  const ownedAcross = edges.some(({ from, to, type }) => type === 'owns' && network.has(from) !== network.has(to));
  if (facing && podColumns.length > 0 && !ownedAcross) {
    const axis = Math.max(...podColumns);
    const isCertificate = (id: string) => kindOf(id) === 'Secret' && sources(id).every((source) => network.has(source));
    for (const id of order) if (network.has(id) || isCertificate(id)) columns.set(id, 2 * axis - column(id));
  }
  return columns;
}

function assignRows(graph: IndexedGraph, columns: ReadonlyMap<string, number>): Map<string, Cell> {
  const { nodes, byId, order, network, incoming, outgoing, targets, sources } = graph;
  const column = (id: string) => columns.get(id)!;
  const first = Math.min(...columns.values());
  const age = new Map(nodes.map(({ id }, index) => [id, index]));
  const cells = new Map<string, Cell>();
  const taken = new Set<string>();
  const isUsed = (id: string) => incoming(id).some(({ type }) => type === 'uses');
  const unplacedTargets = (id: string) =>
    outgoing(id)
      .filter(({ type, to }) => type === 'owns' || !byId.get(to)?.owner)
      .map(({ to }) => to)
      .filter((to) => !cells.has(to) && column(to) !== column(id) && (isUsed(id) || !isUsed(to)))
      .sort((a, b) => age.get(a)! - age.get(b)!);
  /** Puts a node in the first row that also has room for its line of oldest targets. */
  function place(id: string, minRow: number): void {
    if (cells.has(id)) return;
    const line = [...reachable([id], (each) => unplacedTargets(each).slice(0, 1))];
    let row = minRow;
    while (line.some((each) => taken.has(`${column(each)} ${row}`))) row++;
    cells.set(id, { column: column(id) - first, row });
    taken.add(`${column(id)} ${row}`);
    for (const target of unplacedTargets(id)) place(target, row);
  }
  const topRow = (ids: Iterable<string>) => {
    const rows = [...ids].map((id) => cells.get(id)?.row).filter((row) => row !== undefined);
    return rows.length > 0 ? Math.min(...rows) : 0;
  };

  // Workloads first, then Services and routes from the pods outwards, then configuration and storage.
  const isRoot = (id: string) => incoming(id).every(({ type }) => type !== 'owns' && type !== 'scales');
  for (const { id, type } of nodes) {
    const isWorkload = !network.has(id) && !isUsed(id);
    const isMissingTarget = type === 'missing' && sources(id).length > 0;
    if (isWorkload && isRoot(id) && !isMissingTarget) place(id, 0);
  }
  const services = nodes.filter(({ kind, type }) => kind === 'Service' && type === 'object').map(({ id }) => id);
  for (const id of [...services, ...order.toReversed()])
    if (network.has(id)) place(id, topRow(reachable([id], targets)));
  for (const id of order) place(id, topRow(sources(id)));
  return cells;
}
