// Folds repetition, so that a rollout of 500 pods reads like a rollout of one: the diagram follows the first pod of
// each owner and the first of each kind of reconcile, and counts the rest.

import { ownerNameOf } from '../narrate/names.ts';
import { isServerEvent } from './request.ts';
import type { Row } from './rows.ts';
import type { Group } from './selection.ts';
import type { TraceIndex } from './trace-index.ts';

const podOrEventMention = /\b(Pod|Event) [^\s/]+|\bPods\b/;

const isWatchRow = ({ event }: Row) => event.gate === 'watch event';
const isPodRow = ({ object }: Row) => object?.kind === 'Pod';

/** The key that groups the rows of one owner. All Nodes share a key, and so do all Events. */
function ownerOf({ object }: Row): string {
  if (object?.kind === 'Node' || object?.kind === 'Event') return object.kind;
  return `${object?.namespace} ${ownerNameOf(object)}`;
}

/** A row's content without numbers and the names of Pods and Events. Users' programs put those in free text too. */
function shapeOf(row: Row): string {
  const { text = '', gist = text, from, to, failed } = row.messages[0] ?? {};
  const words = gist
    .replace(podOrEventMention, 'Pod')
    .replace(/ Pods?$/, '')
    .replace(/\b\d+\b/g, '');
  return `${from?.name} ${to?.name} ${failed} ${ownerOf(row)} ${words}`;
}

/** Returns the rows that remain, in the given order, with `similar` set. */
export function fold(
  index: TraceIndex,
  rows: readonly Row[],
  groups: readonly Group[],
  keeps: (row: Row) => boolean,
): Row[] {
  const openings = openingRows(rows);
  /** The row with which a row is kept or folded: the first of its request, or else the row itself. */
  const leadOf = (row: Row) => {
    const opening = openings.get(row.event.spanId);
    return opening && opening.object === row.object ? opening : row;
  };

  const pinned = groups.filter((group) => group.pinned).flatMap((group) => group.rows);
  const retained = new Set([...rows.filter(keeps), ...pinned]);
  for (const row of rows) {
    if (retained.has(row)) retained.add(leadOf(row));
  }

  const triggers = new Set(groups.flatMap(triggersOf));
  const shapes = new Map<Row, string>();
  for (const row of rows) {
    if (leadOf(row) === row && !row.tag && !triggers.has(row)) shapes.set(row, shapeOf(row));
  }
  const examples = chooseExamples(rows, shapes);
  for (const example of examples.values()) retained.add(example);

  // Keep the direct causes of what remains. Keeping their causes too would unfold everything.
  const shownGroups = groups.filter((group) => group.rows.some((row) => retained.has(row)));
  for (const watch of shownGroups.flatMap((group) => group.rows.filter(isWatchRow))) {
    retained.add(watch);
    const request = index.requestByRevision.get(watch.object?.resourceVersion ?? '');
    const write = openings.get(request?.first.spanId);
    if (write) retained.add(write);
  }

  for (const [row, shape] of shapes) {
    const example = examples.get(shape);
    if (example && !retained.has(row)) example.similar = (example.similar ?? 0) + 1;
  }
  return rows.filter((row) => retained.has(leadOf(row)));
}

/** The watch events that caused the other rows of a group. */
const triggersOf = ({ rows }: Group): Row[] => (rows.length > 1 ? rows.filter(isWatchRow) : []);

/** The first row of each request, by span ID. */
function openingRows(rows: readonly Row[]): Map<string | undefined, Row> {
  const openings = new Map<string | undefined, Row>();
  for (const row of rows) {
    if (isServerEvent(row.event) && !openings.has(row.event.spanId)) openings.set(row.event.spanId, row);
  }
  return openings;
}

/** Chooses one row of each shape, preferring the rows about each owner's first pod. */
function chooseExamples(rows: readonly Row[], shapes: ReadonlyMap<Row, string>): Map<string, Row> {
  const podRows = rows.filter(isPodRow);
  const firstPods = new Map<string, string | undefined>();
  for (const row of podRows) {
    if (!firstPods.has(ownerOf(row))) firstPods.set(ownerOf(row), row.object?.name);
  }
  const preferred = podRows.filter((row) => firstPods.get(ownerOf(row)) === row.object?.name);

  const examples = new Map<string, Row>();
  for (const row of [...preferred, ...rows]) {
    const shape = shapes.get(row);
    if (shape !== undefined && !examples.has(shape)) examples.set(shape, row);
  }
  return examples;
}
