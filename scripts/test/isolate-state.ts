// Global setup: keeps the servers that tests start out of the user's state directory, also without the runner.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export default function isolateState(): () => void {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-state-'));
  process.env.XDG_STATE_HOME = directory;
  return () => rmSync(directory, { recursive: true, force: true });
}
