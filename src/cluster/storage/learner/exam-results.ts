// Stores the learner's exam results. src/lessons/exams/result.ts defines their content.
//
// Invariant: adding a result never replaces a different one. An ID only names a result in URLs, so it is kept
// across browsers; a sitting finds its result by its paper and times.

import { attempt } from '../../../lib/errors.ts';
import { isObject } from '../../../lib/is-object.ts';
import { keysUnder } from '../sandboxes/list.ts';
import { type Settings, writeSetting } from '../sandboxes/settings.ts';
import { siteStorage } from '../site/site-storage.ts';
import type { LearnerData } from './learner-data.ts';

const prefix = 'drydock/exam-results/';
const resultId = /^[\w.~-]{1,200}$/;

type Entry = [id: string, result: object];

/** Accepts later formats too, so that they survive a backup. */
function isEntry(entry: [string, unknown]): entry is Entry {
  const [id, result] = entry;
  return resultId.test(id) && isObject(result) && typeof result['paper'] === 'string';
}

export const storedResults = (): Entry[] =>
  keysUnder(prefix)
    .map((key): [string, unknown] => [
      key.slice(prefix.length),
      attempt(() => JSON.parse(siteStorage.getItem(key) ?? '')),
    ])
    .filter(isEntry);

/** The valid entries of what `examResultsData.export` returned. */
const resultsIn = (offered: unknown): Entry[] => (isObject(offered) ? Object.entries(offered).filter(isEntry) : []);

/** As JSON. This identifies a result, and is all that earlier releases stored of it when storage was nearly full. */
const withoutTexts = (result: object): string =>
  JSON.stringify(result, (key, value) => (key === 'text' || key === 'solution' ? '' : value));

export function unusedResultId(wanted: string): string {
  let id = wanted;
  for (let n = 2; attempt(() => siteStorage.getItem(prefix + id)); n++) id = `${wanted}.${n}`;
  return id;
}

/** Returns whether it was stored. */
export const storeResult = (id: string, result: object): boolean => writeSetting(prefix + id, JSON.stringify(result));

export const removeResult = (id: string): void => siteStorage.removeItem(prefix + id);

/** The setting in which the sandbox files of release 0.7 carry all results. It is never in localStorage. */
export const resultsSetting = 'drydock/exam-results';

export const resultsInFile = (stored: Readonly<Settings>): Entry[] =>
  resultsIn(attempt(() => JSON.parse(stored[resultsSetting] ?? '')));

/** The results that the learner must be asked about, because they may be someone else's. */
export function newResultsInFile(stored: Readonly<Settings>): Entry[] {
  const own = new Set(storedResults().map(([, result]) => withoutTexts(result)));
  return resultsInFile(stored).filter(([, result]) => !own.has(withoutTexts(result)));
}

export const examResultsData: LearnerData = {
  export: async () => Object.fromEntries(storedResults()),

  async merge(offered) {
    const known = new Map(storedResults().map(([id, result]) => [withoutTexts(result), id]));
    let added = 0;
    for (const [wanted, result] of resultsIn(offered)) {
      const whole = JSON.stringify(result);
      const short = withoutTexts(result);
      const id = known.get(short) ?? unusedResultId(wanted);
      const addsTexts = whole !== short && siteStorage.getItem(prefix + id) === short;
      if (known.has(short) && !addsTexts) continue;
      siteStorage.setItem(prefix + id, whole);
      known.set(short, id);
      added++;
    }
    return added;
  },
};
