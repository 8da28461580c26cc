// Expands the record of a scheduling cycle into a table of nodes by plugins.

import type { CycleRecord, NodeScore, Rejection } from '../../../base/env/trace-payloads/scheduling.ts';
import { formatList } from '../../../explain/explanation.ts';
import { counted } from '../../common/counted.ts';

export type Verdict = 'passed' | 'rejected' | 'skipped' | 'not run';

/** One plugin's share of a total: `score` × `weight` = `points`. */
export interface Term {
  plugin: string;
  score: number;
  weight: number;
  points: number;
}

/** A node, or a group of nodes with the same result. */
export interface Row {
  /** The names that were recorded, of `count` nodes. */
  nodes: string[];
  count: number;
  result: 'chosen' | 'tied' | 'feasible' | 'rejected' | 'not evaluated';
  /** The filter verdicts, in the order of the table's `filters`. */
  verdicts: Verdict[];
  score?: { total: number; terms: Term[] };
  /** Why there is no score. */
  reason?: string;
  /** The pod was rejected before any Filter plugin ran. */
  preFilter?: boolean | undefined;
  observed?: string | undefined;
}

export interface Table {
  filters: { name: string; skipped: boolean }[];
  /** The chosen node, the other feasible ones by score, then the rest. */
  rows: Row[];
}

/** In larger clusters, nodes with the same result share a row. */
const maxUngrouped = 8;
/** Lower scores share one row, which keeps the rejected nodes within reach. */
const maxScoreRows = 8;

const byName = new Intl.Collator('en', { numeric: true }).compare;
const countOf = (rows: readonly Row[]) => rows.reduce((sum, { count }) => sum + count, 0);

export const feasibleCount = ({ scores = [], moreScores }: CycleRecord): number =>
  scores.length + (moreScores?.count ?? 0);

function reasonOf({ reasons, preFilter }: Pick<Rejection, 'reasons' | 'preFilter'>): string {
  const text = reasons.join(', ') || 'No reason given';
  return preFilter ? `PreFilter: ${text}` : text;
}

export function buildTable(cycle: CycleRecord): Table {
  const rejections = [
    ...cycle.rejected
      .toSorted((a, b) => byName(a.node, b.node))
      .map((each) => ({ ...each, nodes: [each.node], count: 1 })),
    ...(cycle.moreRejected ?? []).map((each) => ({ ...each, nodes: [] })),
  ];
  // A profile can enable a plugin at PreFilter only.
  const names = [...new Set([...cycle.filters, ...rejections.map(({ plugin }) => plugin)])];
  const filters = names.map((name) => ({ name, skipped: cycle.skipped.includes(name) }));
  const verdicts = (rejection?: Pick<Rejection, 'plugin' | 'preFilter'>) => {
    const end = rejection ? names.indexOf(rejection.plugin) : names.length;
    return filters.map(({ skipped }, i): Verdict => {
      if (i === end) return 'rejected';
      if (skipped) return 'skipped';
      return i < end && i < cycle.filters.length && !rejection?.preFilter ? 'passed' : 'not run';
    });
  };
  const rejected = rejections.map(
    ({ nodes, count, ...rejection }): Row => ({
      nodes,
      count,
      result: 'rejected',
      verdicts: verdicts(rejection),
      reason: reasonOf(rejection),
      preFilter: rejection.preFilter,
      observed: rejection.observed,
    }),
  );
  const rows = [...feasibleRows(cycle, verdicts()), ...grouped(cycle, rejected)];
  const remaining = cycle.nodes - countOf(rows);
  if (remaining > 0)
    rows.push({
      nodes: [],
      count: remaining,
      result: 'not evaluated',
      verdicts: filters.map(({ skipped }) => (skipped ? 'skipped' : 'not run')),
      reason: cycle.nominated
        ? 'Not evaluated: the nominated node is tried first'
        : 'Not evaluated: enough feasible nodes were found (percentageOfNodesToScore)',
    });
  return { filters, rows };
}

function feasibleRows(cycle: CycleRecord, verdicts: Verdict[]): Row[] {
  const { scores = [], chosen, moreScores, weights } = cycle;
  const best = scores[0]?.total;
  const toRow = ({ node, total, parts }: NodeScore): Row => {
    let result: Row['result'] = 'feasible';
    if (node === chosen) result = 'chosen';
    else if (total === best) result = 'tied';
    const terms = Object.entries(parts).map(([plugin, points]) => {
      const weight = weights[plugin] ?? 1;
      return { plugin: pluginLabel(plugin), weight, points, score: weight === 0 ? 0 : points / weight };
    });
    const row: Row = { nodes: [node], count: 1, result, verdicts };
    if (terms.length > 0) row.score = { total, terms };
    else if (scores.length === 1) row.reason = 'Not scored: no other node to compare with';
    else row.reason = 'Not scored: no score plugin applies';
    return row;
  };

  const rank = ({ node }: NodeScore) => (node === chosen ? 0 : 1);
  const ranked = scores.toSorted((a, b) => rank(a) - rank(b) || b.total - a.total || byName(a.node, b.node));
  const rows = grouped(cycle, ranked.map(toRow));
  const rest = rows.splice(maxScoreRows);
  if (rest.length === 0 && !moreScores) return rows;

  const totals = rest.map(({ score }) => score?.total ?? 0);
  if (moreScores) totals.push(moreScores.lowest, moreScores.highest);
  const lowest = Math.min(...totals);
  const highest = Math.max(...totals);
  return rows.concat({
    nodes: rest.flatMap(({ nodes }) => nodes),
    count: countOf(rest) + (moreScores?.count ?? 0),
    result: lowest === best ? 'tied' : 'feasible',
    verdicts,
    reason: lowest === highest ? `Total score ${lowest}` : `Total scores from ${lowest} to ${highest}`,
  });
}

function grouped(cycle: CycleRecord, rows: Row[]): Row[] {
  if (cycle.nodes <= maxUngrouped) return rows;
  const groups = new Map<string, Row>();
  for (const { nodes, count, ...result } of rows) {
    const key = JSON.stringify(result);
    const group = groups.get(key) ?? { ...result, nodes: [], count: 0 };
    group.nodes.push(...nodes);
    group.count += count;
    groups.set(key, group);
  }
  return [...groups.values()];
}

type Nodes = Pick<Row, 'nodes' | 'count'>;

/** "node-1", "40 nodes" or, if no name was recorded, "40 other nodes". */
export function nodesLabel({ nodes, count }: Nodes): string {
  const [first] = nodes;
  if (!first) return counted(count, 'other node');
  return count === 1 ? first : counted(count, 'node');
}

/** "node-1, node-2, node-3 and 37 more" */
export function nodeNames({ nodes, count }: Nodes, limit = 3): string {
  const names = nodes.toSorted(byName).slice(0, limit);
  if (names.length === 0) return nodesLabel({ nodes, count });
  if (count > names.length) names.push(`${count - names.length} more`);
  return formatList(names, limit + 1);
}

/**
 * A plugin's name as the view shows it. An extender's name is its URL, which is too long for a column: it becomes
 * "Extender NAME", after its Service or, on localhost, its path.
 */
export function pluginLabel(plugin: string): string {
  if (!plugin.startsWith('http://')) return plugin;
  const [host = '', path] = plugin.slice('http://'.length).split('/');
  const isLocal = /^(localhost|127\.0\.0\.1):/.test(host);
  return `Extender ${isLocal ? path : host.split('.')[0]}`;
}

/** A user's scheduler may return fractions. */
export const formatScore = (value: number): string => String(Number(value.toFixed(3)));
