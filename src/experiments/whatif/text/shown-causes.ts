// Chooses the causes that are shown for a cell, so that the terminal, the dialog and a replay agree.

import type { Cause } from '../causes/cause.ts';
import { cellFails, type Outcome } from '../report.ts';

const deadTrafficCauses: readonly Cause['type'][] = [
  'nodeFailureDetection',
  'noReadinessProbe',
  'publishNotReadyAddresses',
];

/** The first one decided the outcome. If that is dead traffic, what only delayed the new pods is left out. */
export function shownCauses(outcome: Outcome): Cause[] {
  if (cellFails(outcome) || outcome.deadTrafficSeconds === 0) return outcome.causes;
  return outcome.causes.filter(({ type }, index) => index === 0 || deadTrafficCauses.includes(type));
}
