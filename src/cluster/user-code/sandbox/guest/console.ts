// The program's console. Groups are not indented.

import type { Host } from '../host.ts';

export function consoleFor({ print, now }: Host) {
  const asText = (value: unknown) =>
    typeof value === 'string' || value instanceof Error ? String(value) : (JSON.stringify(value) ?? String(value));
  const log = (...values: unknown[]) => print(values.map(asText).join(' '));
  const ignore = () => {};
  const counts = new Map<string, number>();
  const startTimes = new Map<string, number>();

  function timeLog(label = 'default', ...values: unknown[]): void {
    const start = startTimes.get(label);
    if (start === undefined) log(`Timer '${label}' does not exist`);
    else log(`${label}: ${now() - start} ms`, ...values);
  }

  return {
    log,
    info: log,
    warn: log,
    error: log,
    debug: log,
    dir: log,
    dirxml: log,
    table: log,
    trace: log,
    group: log,
    groupCollapsed: log,
    groupEnd: ignore,
    clear: ignore,
    timeStamp: ignore,
    assert(condition: unknown, ...values: unknown[]) {
      if (!condition) log('Assertion failed:', ...values);
    },
    count(label = 'default') {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      log(`${label}: ${counts.get(label)}`);
    },
    countReset: (label = 'default') => void counts.delete(label),
    time: (label = 'default') => void startTimes.set(label, now()),
    timeLog,
    timeEnd(label = 'default') {
      timeLog(label);
      startTimes.delete(label);
    },
  };
}
