// A problem at a place in a file, with an optional quick fix.

import type { Place } from '../kubectl/advice/locate.ts';

export interface Diagnostic extends Place {
  severity: 'error' | 'warning' | 'info';
  message: string;
  fix?: { label: string; edits: (Place & { text: string })[] } | undefined;
}
