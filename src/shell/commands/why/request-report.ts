// The output of `why` for a request, as text and as the JSON that docs/reference/why-reference.md documents.

import { formatDuration, type ObjectKey } from '../../../explain/explanation.ts';
import type { RequestExplanation } from '../../../explain/request/model.ts';
import { reportText, toNext } from './report.ts';

/** `command` stands for a request whose URL is not known. */
type RequestKey = { method?: string; url?: string; command?: string; from?: ObjectKey | undefined };

export const toRequestReport = (
  request: RequestKey,
  { state, warning, steps, sentence, facts, fix, about }: RequestExplanation,
) => ({
  version: 1,
  request,
  state,
  warning,
  steps: steps.map(({ layer, text, failed = false }) => ({ layer, text, failed })),
  summary: sentence,
  details: facts ?? [],
  next: toNext(fix),
  related: about,
});

/** `ageSeconds`: for a bare `why`, how long ago the request failed. */
export type RequestReport = ReturnType<typeof toRequestReport> & { ageSeconds?: number };

export function formatRequest(report: RequestReport): string {
  const { request, state, warning, steps, summary, details, next, ageSeconds } = report;
  const lines: string[] = [];
  if (ageSeconds !== undefined) {
    lines.push(`The last failed request in this terminal, ${formatDuration(ageSeconds * 1000)} ago:`);
  }

  const { method, url, command, from } = request;
  const title = command ?? `${method} ${url}`;
  const origin = from ? ` from pod ${from.namespace}/${from.name}` : '';
  const verdict = warning ? 'warning' : state;
  lines.push(`${title}${origin}: ${verdict}`);

  for (const { layer, text, failed } of steps) {
    const marker = failed ? '✗' : ' ';
    lines.push(`${marker} ${layer.padEnd(8)}  ${text}`);
  }
  lines.push(state === 'failed' ? `Cause: ${summary}` : summary);
  for (const detail of details) lines.push(`- ${detail}`);
  return reportText(lines, next);
}
