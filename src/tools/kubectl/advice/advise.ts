// Diagnoses a rejected manifest by combining local findings with the server's errors.

import { findMistakes, type Mistake } from './index.ts';
import { type Refusal, refusedAt } from './server-errors.ts';

export function advise(text: string, refusals: readonly { refusal: Refusal; body?: string }[]): Mistake[] {
  const local = findMistakes(text);
  const repeatsLocal = ({ line, field }: ReturnType<typeof refusedAt>[number]) =>
    local.some((each) => each.line === line || (field && each.message.includes(`\`${field.name}`)));
  let fromServer = refusals
    .flatMap(({ refusal, body }) => refusedAt(text, refusal, body))
    .filter((mistake) => !repeatsLocal(mistake));
  // An error without a location only repeats the collapsed server response.
  if (local.length > 0) fromServer = fromServer.filter(({ field }) => field && !field.isUnknown);
  return [...local, ...fromServer].sort((a, b) => a.line - b.line);
}
