// Log lines in the format of klog, upstream's logging library.

import type { Clock } from '../../../base/env/clock.ts';
import { formatMicroTime } from '../time.ts';

/** `source` is the file and line that log the message upstream. */
export function klog(clock: Clock, severity: 'I' | 'W' | 'E' | 'F', source: string, message: string): string {
  // "2026-01-02T03:04:05.678000Z" becomes "0102 03:04:05.678000".
  const withoutYearAndZone = formatMicroTime(clock.now()).slice('YYYY-'.length, -'Z'.length);
  const time = withoutYearAndZone.replace('-', '').replace('T', ' ');
  const paddedPid = '      1';
  return `${severity}${time} ${paddedPid} ${source}] ${message}`;
}
