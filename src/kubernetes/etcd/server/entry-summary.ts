// Summarizes a log entry for display: its operation, its key and the Kubernetes object in its value.

import type { ObjectReference } from '../../../base/env/trace.ts';
import { bytesToUtf8 } from '../bytes.ts';
import { type Entry, EntryKind } from '../raft/types.ts';
import type { Command } from './commands.ts';
import { readConfChange } from './replica.ts';
import type { State } from './state.ts';

export interface EntrySummary {
  index: number;
  term: number;
  /** 'put', 'delete', 'no-op', a change such as 'add learner', or another command such as 'lease grant'. */
  operation: string;
  /** Set for a configuration entry, whose `key` is the member's name. */
  isConfiguration?: true;
  key?: string;
  /** The start of a value that is not an object. */
  value?: string;
  object?: ObjectReference;
}

const maxValueLength = 24;

/** A transaction is summarized by the first write that it makes if its conditions hold. */
export function summarizeEntry(entry: Entry, { store, attributes }: State): EntrySummary {
  const { index, term, kind, data } = entry;
  if (kind === EntryKind.ConfChange)
    return { index, term, isConfiguration: true, ...summarizeChange(entry, attributes) };
  if (data === '') return { index, term, operation: 'no-op' };
  const command = JSON.parse(data.slice(data.indexOf(' ') + 1)) as Command;
  const write = command.txn?.success?.find((op) => op.requestPut ?? op.requestDeleteRange);
  const put = command.put ?? write?.requestPut;
  const key = (put ?? command.deleteRange ?? write?.requestDeleteRange)?.key;
  if (key === undefined) {
    const [name = 'command'] = Object.keys(command);
    const spacedName = name.replace(/[A-Z]/g, (capital) => ` ${capital}`);
    return { index, term, operation: spacedName.toLowerCase() };
  }
  const summary = { index, term, operation: put ? 'put' : 'delete', key: bytesToUtf8(key) };
  // A delete has no value, so look up the version whose revision the transaction compares.
  const compared = command.txn?.compare?.[0]?.modRevision ?? 0;
  const writtenOrDeleted = put ?? store.before(key, compared + 1);
  const value = bytesToUtf8(writtenOrDeleted?.value ?? '');
  const object = key.startsWith('/registry/') ? objectIn(value) : undefined;
  if (object) return { ...summary, object };
  return put ? { ...summary, value: value.slice(0, maxValueLength) } : summary;
}

function summarizeChange(entry: Entry, attributes: State['attributes']): { operation: string; key: string } {
  const { changes, transition, context = '{}' } = readConfChange(entry).change;
  const { type, id = '' } = changes.at(-1) ?? {};
  const added: string | undefined = JSON.parse(context).member?.name;
  let simple = 'promote';
  if (type === 'remove') simple = 'remove';
  else if (type === 'addLearner') simple = 'add learner';
  else if (added) simple = 'add voter';
  const operation = { simple, joint: 'replace', leave: 'leave joint', force: 'keep only' }[transition];
  return { operation, key: added ?? attributes.get(id)?.name ?? '' };
}

function objectIn(value: string): ObjectReference | undefined {
  try {
    const { apiVersion, kind, metadata } = JSON.parse(value);
    const { name, namespace } = metadata;
    const isObject = [apiVersion, kind, name, namespace ?? ''].every((field) => typeof field === 'string');
    return isObject ? { apiVersion, kind, name, ...(namespace && { namespace }) } : undefined;
  } catch {
    return undefined;
  }
}
