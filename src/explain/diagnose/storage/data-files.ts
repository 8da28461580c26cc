// Tells a program's data from the other files that a container writes.

import { dirname } from '../../../base/files/path.ts';
import type { Container } from '../../../kubernetes/api/generated/types.ts';
import type { ContainerStorage } from '../../../kubernetes/cri/inspection.ts';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import { mountOver } from '../containers/mounts.ts';

const systemDirectory =
  /^\/(?:etc|dev|s?bin|lib\w*|usr\/(?:local\/)?(?:s?bin|lib\w*|include|etc)|usr\/share(?!\/nginx)|var\/lib\/(?:apt|dpkg|nginx|php))\//;
const nonDataDirectory = /[/_-](?:te?mp|caches?|logs?|run|locks?|sessions|conf(?:ig)?)(?:\/|$)/i;
const nonDataExtension = /\.(?:pid|lock|log(?:\.\w+)*|out|te?mp|cache|pyc|conf|cfg|ini|pem|crt|key|sh)$/;
const hiddenOrHealthFile = /\/(?:\.|(?:health[yz]?|ready|a?live|heartbeat)$)/;
const disposable = [systemDirectory, nonDataDirectory, nonDataExtension, hiddenOrHealthFile];

const serverFile = /\.(?:rdb|aof|ibd|wt)$|\/(?:pg_)?wal\/|\/PG_VERSION$/;
const dataDirectory = /\/(?:data|db|uploads)(?:\/|$)/;
const redisSubdirectory = /(?<=.)\/appendonlydir$/;
const sqliteFile = /\.(?:db|sqlite3?)$/;
const programDirectory = /^(?:\/(?:var\/\w+|usr\/\w+|home|opt|srv|mnt))?\/[^/]+/;

/** Whether a path is for caches, logs, runtime state, configuration or installed software. */
export const isDisposable = (path: string): boolean => disposable.some((pattern) => pattern.test(path));

/** Files of databases that allow only one server per data directory. */
export const isServerFile = (path: string): boolean => serverFile.test(path);

const inDataDirectory = (path: string) => dataDirectory.test(path);

/** Other files from a container's first minute are usually generated again at each start. */
const startupMs = 60_000;

export interface UnsavedData {
  directory: string;
  /** Relative to `directory`. Empty if the program only has it as its working directory. */
  files: string[];
  /** It has a file that is open for writing, or one of a database. */
  isDatastore: boolean;
}

/** The directory of a container's writable layer that most likely holds data. */
export function unsavedData(
  spec: Container,
  { written, open, workingDirectory = '/' }: ContainerStorage,
): UnsavedData | undefined {
  const isData = (path: string) => !isDisposable(path) && !mountOver(spec.volumeMounts, path);
  const paths = written.map(({ path }) => path);
  const databaseFiles = paths.filter((path) => isServerFile(path) || sqliteFile.test(path));
  const stored = [...open, ...databaseFiles].filter(isData);
  const others = written
    .filter(({ path, afterMs }) => (afterMs > startupMs || inDataDirectory(path)) && isData(path))
    .map(({ path }) => path);
  const [first] = [...stored, ...others];
  // After a loss of data, the new container may not have written anything yet.
  if (!first) {
    return inDataDirectory(workingDirectory) && isData(workingDirectory)
      ? { directory: workingDirectory, files: [], isDatastore: false }
      : undefined;
  }

  // Directories such as /var/lib hold many programs' data, so the search for a common parent stops below them.
  const top = programDirectory.exec(dirname(first))?.[0];
  const files = [...new Set([...stored, ...others])].filter((path) =>
    top ? isWithin(path, top) : dirname(path) === '/',
  );
  // Redis keeps its append-only files in a subdirectory of its data directory.
  let directory = dirname(first).replace(redisSubdirectory, '');
  while (!files.every((path) => isWithin(path, directory))) directory = dirname(directory);
  return {
    directory,
    files: files.map((path) => path.slice(directory.length).replace(/^\//, '')).sort((a, b) => a.length - b.length),
    isDatastore: stored.length > 0,
  };
}
