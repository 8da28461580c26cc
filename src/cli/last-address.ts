// Warns when the page's origin differs from the last run's, because browsers store each origin's data separately.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../base/lib/errors.ts';
import { writePrivateFile } from './bridge/files/private-file.ts';
import { stateDirectory } from './bridge/files/state-directory.ts';
import { isLoopback } from './bridge/site/hosts.ts';

const maxEarlier = 5;

/** How to serve an earlier URL again. */
function remedy(earlier: URL, current: URL[]): string {
  const isSecure = earlier.protocol === 'https:';
  const name = earlier.hostname.replace(/^\[|\]$/g, '');
  const host = isSecure ? '0.0.0.0' : name;
  const port = earlier.port || (isSecure ? 443 : 80);
  const flags = `--host=${host} --port=${port}`;
  return isLoopback(name) || current.some(({ hostname }) => hostname === earlier.hostname)
    ? `Run this command with ${flags}, once that port is free.`
    : `Run this command with ${flags}, on a network where this computer has the address ${name}.`;
}

/** Records the URLs that a command serves. Returns a notice if earlier runs served others. */
export function recordAddresses(command: 'page' | 'class', urls: string[], state = stateDirectory()) {
  const file = join(state, `${command}-urls.txt`);
  const stored = attempt(() => readFileSync(file, 'utf8')) ?? '';
  const [lastRun = '', earlierRuns = ''] = stored.split('\n');
  const noLongerServed = (line: string) => line.split(/\s+/).filter((url) => URL.canParse(url) && !urls.includes(url));
  const lost = noLongerServed(lastRun);
  const older = noLongerServed(earlierRuns);

  const earlier = [...lost, ...older].slice(0, maxEarlier);
  const thisRun = [...new Set(urls)].join(' ');
  attempt(() => writePrivateFile(file, `${thisRun}\n${earlier.join(' ')}\n`));

  if (earlier.length === 0) return undefined;
  if (!lost[0]) return `Work from earlier runs may still be at ${older.join(' or ')}\n`;
  const users = command === 'class' ? 'your students' : 'you';
  const current = urls.map((url) => new URL(url));
  return `Warning: the address has changed. The last run was at ${lost.join(' and ')}
Browsers store work per address, so each address shows only the work that ${users} did or restored at it. If any is missing here:
  1. Open the last run's address in the same browser. If it does not load:
     ${remedy(new URL(lost[0]), current)}
  2. Choose Menu > Back up everything.
  3. At this run's address, choose Menu > Restore a backup.
`;
}
