// Stores the learner's exam results. src/lessons/exams/result.ts defines their content.

import { put, records } from './records.ts';

export function unusedId(wanted: string, isTaken: (id: string) => boolean): string {
  let id = wanted;
  for (let n = 2; isTaken(id); n++) id = `${wanted}.${n}`;
  return id;
}

export const examResults = {
  all: (): [id: string, result: object][] => records.entries('examResults'),
  unusedId: (wanted: string): string => unusedId(wanted, (id) => records.get('examResults', id) !== undefined),
  /** Undefined removes it. The result is copied, since IndexedDB cannot store Svelte's proxies. */
  set: (id: string, result: object | undefined): void =>
    records.write(put('examResults', id, result && JSON.parse(JSON.stringify(result)))),
};
