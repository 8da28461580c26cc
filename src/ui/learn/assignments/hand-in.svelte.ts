// The assignment whose submission form takes the focus once it is shown, which may be after a reload into its sandbox.

import { attempt } from '../../../base/lib/errors.ts';

const key = 'drydock-hand-in';
let lesson = $state(attempt(() => sessionStorage.getItem(key)) ?? '');

export const handIn = {
  /** Its lesson's ID, or ''. */
  get lesson(): string {
    return lesson;
  },
  set lesson(id: string) {
    lesson = id;
    attempt(() => (id ? sessionStorage.setItem(key, id) : sessionStorage.removeItem(key)));
  },
};
