// Durations as Go parses and prints them (time.Duration), in the API and in command-line flags.

const durationPattern = /^[+-]?(0|((\d+(\.\d*)?|\.\d+)([nuµμm]?s|m|h))+)$/;
const durationTerm = /(?<whole>\d*)(?:\.(?<fraction>\d*))?(?<unit>[a-zµμ]+)/g;
const unitNanos = { ns: 1, us: 1e3, µs: 1e3, μs: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9 };

/** Nanoseconds of a Go duration ("1h30m", "250ms"), or undefined if it is not one. Not limited to 64 bits. */
export function parseDurationNanos(text: string): bigint | undefined {
  if (!durationPattern.test(text)) return undefined;
  let nanos = 0n;
  for (const term of text.matchAll(durationTerm)) {
    const { whole = '', fraction = '', unit } = term.groups ?? {};
    const nanosPerUnit = BigInt(unitNanos[unit as keyof typeof unitNanos]);
    const divisor = 10n ** BigInt(fraction.length);
    nanos += (BigInt(whole + fraction) * nanosPerUnit) / divisor;
  }
  return text.startsWith('-') ? -nanos : nanos;
}

/** Milliseconds of a Go duration, or undefined if it is not one. */
export function parseDuration(text: string): number | undefined {
  const nanos = parseDurationNanos(text);
  return nanos === undefined ? undefined : Number(nanos) / 1e6;
}

const round = (value: number, decimals: number) => Number(value.toFixed(decimals));

/** A Go duration's String(): "1h30m0s", "1.5s", "250ms". */
export function formatDuration(milliseconds: number): string {
  if (milliseconds === 0) return '0s';
  const sign = milliseconds < 0 ? '-' : '';
  const ms = Math.abs(milliseconds);
  if (ms < 0.001) return `${sign}${round(ms * 1e6, 0)}ns`;
  if (ms < 1) return `${sign}${round(ms * 1000, 3)}µs`;
  if (ms < 1000) return `${sign}${round(ms, 6)}ms`;

  const hours = Math.floor(ms / 3_600_000);
  const minutes = Math.floor((ms % 3_600_000) / 60_000);
  const seconds = round((ms % 60_000) / 1000, 9);
  if (hours > 0) return `${sign}${hours}h${minutes}m${seconds}s`;
  if (minutes > 0) return `${sign}${minutes}m${seconds}s`;
  return `${sign}${seconds}s`;
}

export const nanosecondsPerMs = 1e6;
