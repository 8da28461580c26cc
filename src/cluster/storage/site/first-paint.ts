// A copy of the last learner's layout in localStorage. The manual, and screens that precede the learner's database,
// take their theme from it.

import { attempt } from '../../../base/lib/errors.ts';
import { isGuest } from '../learner/identity.ts';
import { learnerSettings } from '../learner/settings.ts';

const key = 'drydock/layout';

export const readLayout = (): object | undefined =>
  learnerSettings.get('layout') ?? attempt(() => JSON.parse(localStorage.getItem(key) ?? ''));

export function writeLayout(layout: Record<string, unknown>): void {
  learnerSettings.set('layout', layout);
  if (!isGuest()) attempt(() => localStorage.setItem(key, JSON.stringify(layout)));
}

export const forgetLayout = (): void => attempt(() => localStorage.removeItem(key));
