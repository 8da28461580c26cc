// The lists beside a result: what is not modelled, and what is assumed. Objects of which the same is said share a note.

import { formatList } from '../../../explain/explanation.ts';
import { blockingObjects, type Report } from '../report.ts';
import type { NotModelled } from '../scenario.ts';
import { assumedText, reasonText, subjectOf } from './model-text.ts';
import { markAccepted, objectText } from './names.ts';

interface Note {
  /** The objects that it is about. Empty if it is about the whole cluster. */
  names: string;
  text: string;
}

export interface NoteList {
  heading: string;
  notes: Note[];
}

/** More custom resources of one kind are only counted. */
const maxNamedPerKind = 2;

const everyItem = (items: readonly string[]) => formatList(items, items.length);

function namesOf(entries: readonly NotModelled[], report: Report): string[] {
  const nameOf = ({ object }: NotModelled) => markAccepted(objectText(object), object, report);
  const isCounted = ({ reason, blocksVerdict }: NotModelled) => reason.type === 'customResource' && !blocksVerdict;
  const byKind = Map.groupBy(entries.filter(isCounted), ({ object }) => object.kind);
  const counted = [...byKind].flatMap(([kind, group]) =>
    group.length > maxNamedPerKind ? `${group.length} ${kind} objects` : group.map(nameOf),
  );
  return [...entries.filter((entry) => !isCounted(entry)).map(nameOf), ...counted];
}

function reasonNotes(entries: readonly NotModelled[], report: Report): Note[] {
  return [...Map.groupBy(entries, ({ reason }) => reasonText(reason)).values()].map((group) => {
    const text = reasonText(group[0]!.reason, group.length);
    // Every cluster has add-ons, and they are no part of the application.
    const addons = group.flatMap(({ reason }) => (reason.type === 'addon' ? reason.addon : []));
    return { names: everyItem(addons.length > 0 ? [...new Set(addons)] : namesOf(group, report)), text };
  });
}

/** What blocks the verdict comes first, and add-ons last. */
export function notModelledLists(report: Report): NoteList[] {
  const blocking = blockingObjects(report);
  const accepted = report.notModelled.filter((entry) => entry.blocksVerdict && !blocking.includes(entry));
  const others = report.notModelled.filter(({ blocksVerdict }) => !blocksVerdict);
  const addons = others.filter(({ reason }) => reason.type === 'addon');
  const own = others.filter(({ reason }) => reason.type !== 'addon');
  const effect = report.omissionsMayMatter ? 'not checked by this earlier run' : 'without effect on the result';
  return [
    { heading: 'Not modelled, which keeps the run from passing', notes: reasonNotes(blocking, report) },
    ...(accepted.length > 0 ? [{ heading: 'Not modelled', notes: reasonNotes(accepted, report) }] : []),
    { heading: `Not modelled, and ${effect}`, notes: reasonNotes([...own, ...addons], report) },
  ];
}

export function assumptionList({ assumptions }: Report): NoteList {
  const notes = [...Map.groupBy(assumptions, (each) => assumedText(each)).values()].map((group) => {
    const names = [...new Set(group.flatMap((each) => subjectOf(each) ?? []).map(objectText))];
    return { names: everyItem(names), text: assumedText(group[0]!, Math.max(1, names.length)) };
  });
  return { heading: 'Assumptions', notes };
}
