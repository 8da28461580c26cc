// The output of `why` for a request, as text and as the JSON that docs/reference/why-reference.md documents.

import { formatDuration, type ObjectKey } from '../../../explain/explanation.ts';
import type { RequestExplanation } from '../../../explain/request/model.ts';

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
  next: fix && { advice: fix.text, command: fix.command },
  related: about,
});

/** `ageSeconds`: for a bare `why`, how long ago the request failed. */
export type RequestReport = ReturnType<typeof toRequestReport> & { ageSeconds?: number };

export function formatRequest({
  request,
  state,
  warning,
  steps,
  summary,
  details,
  next,
  ageSeconds,
}: RequestReport): string {
  const { method, url, command, from } = request;
  const lines = [
    ageSeconds !== undefined && `The last failed request in this terminal, ${formatDuration(ageSeconds * 1000)} ago:`,
    `${command ?? `${method} ${url}`}${from ? ` from pod ${from.namespace}/${from.name}` : ''}: ${warning ? 'warning' : state}`,
    ...steps.map(({ layer, text, failed }) => `${failed ? '✗' : ' '} ${layer.padEnd(8)}  ${text}`),
    state === 'failed' ? `Cause: ${summary}` : summary,
    ...details.map((detail) => `- ${detail}`),
    next && `Next: ${next.advice}`,
    next?.command && `  ${next.command}`,
  ];
  // Steps quote responses, whose escape sequences must not reach the terminal.
  return lines.map((line) => (line ? `${line.replace(/\p{Cc}/gu, ' ')}\n` : '')).join('');
}
