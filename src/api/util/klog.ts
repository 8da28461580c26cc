// Log lines in the format of klog, upstream's logging library.

import type { Clock } from '../../env/clock.ts';
import { formatMicroTime } from '../time.ts';

/** `source` is the file and line that log the message upstream. */
export function klog(clock: Clock, severity: 'I' | 'W' | 'E' | 'F', source: string, message: string): string {
  const time = formatMicroTime(clock.now()).slice(5, -1).replace('-', '').replace('T', ' ');
  return `${severity}${time}       1 ${source}] ${message}`;
}
