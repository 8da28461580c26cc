// Lists sandboxes that have no content.

import type { Sandbox } from '../../sandbox/kinds.ts';
import { records } from '../learner/records.ts';
import { listing } from '../sandboxes/list.ts';

/** Replaces any entry with this ID. */
export const addEntry = (id: string, fields: Partial<Sandbox> = {}): void =>
  records.write(...listing({ id, title: id, created: 0, opened: 0, ...fields }));

/** In localStorage, as 0.7 wrote it. The next `openPage` converts it. */
export const addOldEntry = (id: string, fields: object = {}): void =>
  localStorage.setItem(
    `drydock-clusters/${id}`,
    JSON.stringify({ format: 2, name: id, title: id, created: 0, opened: 0, ...fields }),
  );
