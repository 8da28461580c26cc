// Test files share their modules, so one that calls `redirectTo` must not leave another sandbox current.

import { vi } from 'vitest';
import { firstId } from '../names.ts';
import { redirectTo, writeEntry } from '../sandboxes/list.ts';
import { stubBrowser } from './browser.ts';

/** Makes the first sandbox current again, and removes the imitated browser. */
export function returnHome(): void {
  stubBrowser();
  writeEntry({ id: firstId, title: 'My sandbox', created: 0, opened: 0 });
  redirectTo(firstId);
  vi.unstubAllGlobals();
}
