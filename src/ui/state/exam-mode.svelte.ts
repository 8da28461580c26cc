// Whether an exam is in progress in this sandbox. It turns off hints, diagnoses, the editor's help and the history.

import { currentSandbox, readStored } from '../../cluster/storage/index.ts';

/** The ID of the paper that this sandbox was created for, or ''. */
export let ownPaper = '';

/** The sandbox's setting that holds the state of the sitting. */
export const sittingKey = 'exam-sitting';

export const historyIsOff = 'The history is off until your work is marked, because it includes the set-up.';

export const examMode = $state({ on: false });

/** Call once the page has chosen its sandbox. */
export function readExamMode(): void {
  ownPaper = currentSandbox.owner?.startsWith('exam/') ? currentSandbox.owner : '';
  examMode.on = ownPaper !== '' && !readStored<{ isMarked?: boolean } | null>(sittingKey, null)?.isMarked;
}
