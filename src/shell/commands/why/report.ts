// The output of `why`, as text and as the JSON that docs/reference/why-reference.md documents.

import { describeChecks, type Explanation, type Fix, type ObjectKey } from '../../../explain/explanation.ts';

const toNext = (fix: Fix | undefined) => fix && { advice: fix.text, command: fix.command };

export function toReport(
  { kind, metadata }: { kind?: string; metadata: Partial<Pick<ObjectKey, 'namespace' | 'name'>> },
  diagnosis: Explanation | undefined,
) {
  return {
    version: 1,
    object: { kind, namespace: metadata.namespace, name: metadata.name },
    state: diagnosis?.warning ? 'warning' : (diagnosis?.state ?? 'unknown'),
    summary: diagnosis?.sentence ?? `There are no checks for the kind ${kind}, and no recorded failure involves it.`,
    details: diagnosis?.facts ?? [],
    next: toNext(diagnosis?.fix),
    related: diagnosis?.about,
    evidence: (diagnosis?.evidence ?? []).map(({ source, text, time, count, about, log, fix }) => ({
      source,
      text,
      time: time && new Date(time).toISOString(),
      count,
      related: about,
      log,
      next: toNext(fix),
    })),
    checked: diagnosis?.checked ?? [],
    traffic: diagnosis?.traffic,
  };
}

export function format(report: ReturnType<typeof toReport>): string {
  const { object, state, summary, details, next, evidence } = report;
  const further = evidence.filter(({ text }) => !summary.includes(text));
  const logs = new Set(
    evidence.flatMap(({ log }) => (log ? `kubectl logs ${log.pod} -n ${log.namespace} -c ${log.container}` : [])),
  );
  logs.delete(next?.command ?? '');
  const lines = [
    `${object.kind} ${object.name}: ${state === 'ok' ? 'no problem found' : state}`,
    summary,
    ...details.map((detail) => `- ${detail}`),
    further.length > 0 && 'Recorded failures:',
    ...further.map(({ text, next: own }) => `- ${text}${own && own.advice !== next?.advice ? ` ${own.advice}` : ''}`),
    state === 'ok' && describeChecks(report),
    ...[...logs].slice(0, 2).map((command) => `Log: ${command}`),
    next && `Next: ${next.advice}`,
    next?.command && `  ${next.command}`,
  ];
  // A diagnosis quotes container logs, whose escape sequences must not reach the terminal.
  return lines.map((line) => (line ? `${line.replace(/\p{Cc}/gu, ' ')}\n` : '')).join('');
}
