// Resolves the mounts that the user or a course's file asks for.
// Invariant: a stored source is a real path, and is in the current folder unless the user has consented.

import { existsSync, lstatSync, mkdirSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, posix, resolve } from 'node:path';
import { attempt, messageOf } from '../../../../base/lib/errors.ts';
import { shellQuote } from '../../../../base/lib/shell-quote.ts';
import { workerNodes } from '../../../../cluster/config/config.ts';
import { dockerClusterConfig } from '../../../../cluster/config/docker-cluster.ts';
import { isWithin } from '../../../../kubernetes/cri/node-files.ts';
import type { NodeMount } from '../../../../nodes/docker/settings.ts';
import { expandHome } from '../../files/expand-home.ts';
import { stateDirectory } from '../../files/state-directory.ts';
import type { Terminal } from './terminal.ts';

export const nodeNameAt = (index: number): string => workerNodes(dockerClusterConfig(index + 1))[index]?.name ?? '';

export function nodePathProblem(path: string): string | undefined {
  if (!path.startsWith('/')) return 'must be an absolute path';
  return posix.resolve(path) === '/' ? 'must not be the root directory' : undefined;
}

/** As in kind, a relative path starts at the current folder, wherever the file is. It need not exist. */
export const realSource = (path: string, directory: string): string =>
  realPath(resolve(directory, expandHome(path) ?? ''));

function realPath(path: string): string {
  if (existsSync(path)) return realpathSync.native(path);
  // Such a link must not pass for a missing folder, because its target may be one that needs consent.
  if (exists(path)) throw new Error(`${path} is a broken symbolic link`);
  return join(realPath(dirname(path)), basename(path));
}

/** Unlike `existsSync`, this is also true of a broken symbolic link. */
const exists = (path: string) => attempt(() => lstatSync(path)) !== undefined;

/** Where a WSL shell often starts: the user's folder on Windows, or one above it. */
const windowsHome = /^\/mnt(?:\/[a-z](?:\/Users(?:\/[^/]+)?)?)?$/i;

/** Such a folder is no project. It holds the user's keys, or the cluster's. */
const holdsPrivateFiles = (directory: string) =>
  windowsHome.test(directory) ||
  [homedir(), stateDirectory()].some((each) => isWithin(realPath(resolve(each)), directory));

interface ConsentRequest {
  /** Starts with "mounts", and lists them. */
  text: string;
  /** The flags that consent to them. */
  flags: string;
}

/** Undefined if no mount needs consent. `allowed` are the paths of --allow-mount. */
export function missingConsent(
  mounts: readonly NodeMount[],
  stored: readonly NodeMount[],
  allowed: readonly string[],
  directory: string,
): ConsentRequest | undefined {
  const current = realPath(directory);
  const isProject = !holdsPrivateFiles(current);
  const folders = [...(isProject ? [current] : []), ...allowed.map((path) => realSource(path, current))];
  const hasConsent = ({ source, readOnly }: NodeMount) =>
    folders.some((folder) => isWithin(source, folder)) ||
    stored.some((old) => old.source === source && (readOnly || !old.readOnly));
  const bySource = Map.groupBy(
    mounts.filter((mount) => !hasConsent(mount)),
    ({ source }) => source,
  );
  if (bySource.size === 0) return undefined;
  const text = [
    isProject
      ? `mounts outside the current folder (${current}) need your consent:`
      : `mounts need your consent, because the current folder (${current}) holds private files:`,
    ...[...bySource].map(([source, uses]) => `  any pod could ${describeAccess(source, uses)}`),
  ].join('\n');
  return { text, flags: [...bySource.keys()].map((source) => `--allow-mount=${shellQuote(source)}`).join(' ') };
}

/** Rejects unless the user agrees. */
export async function askForConsent({ text, flags }: ConsentRequest, terminal: Terminal): Promise<void> {
  const answer = await terminal.confirm(`These ${text}\nMount them?`);
  if (answer) return;
  if (answer === false) throw new Error('the mounts were declined, and nothing was changed');
  throw new Error(`${text}\nTo consent, run this in a terminal, or add: ${flags}`);
}

function describeAccess(source: string, uses: readonly NodeMount[]): string {
  const name = JSON.stringify(source);
  // A read-only mount does not restrict a socket, and courses often mount Docker's.
  if (attempt(() => lstatSync(source))?.isSocket())
    return `control the program behind the socket ${name}. With Docker's, it could take over your computer`;
  return `${uses.every(({ readOnly }) => readOnly) ? 'read' : 'read, change and delete'} ${name}, as root`;
}

/** Docker would create a missing folder too, but as root. */
export function createMissingSources(mounts: readonly NodeMount[], terminal: Terminal): void {
  for (const { source } of mounts) {
    if (exists(source)) continue;
    try {
      mkdirSync(source, { recursive: true });
    } catch (error) {
      throw new Error(`the folder ${source} does not exist, and cannot be created: ${messageOf(error)}`);
    }
    terminal.print(`Created the folder ${source}, to mount it.`);
  }
}
