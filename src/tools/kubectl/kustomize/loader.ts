// Reads the files of a kustomization, from the terminal's file system or from a public GitHub repository.
//
// Invariants: a remote kustomization reads no local file, and every download goes through `io.web`.

import { cleanPath, isWithin, joinPath } from '../../../base/files/path.ts';
import { BufferLimit, readLimited } from '../../../base/lib/buffer-limit.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { plainLines } from '../../../base/lib/encoding/text.ts';
import { requireUnicode } from '../../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { gitHubRateLimit, parseGitHubRemote, rawContentUrl } from '../../../base/lib/http/github.ts';
import { HintedError } from '../cli/errors.ts';
import type { KubectlIo } from '../io.ts';

const remoteAddress = /^(\w+:\/\/|git[@:])/;

/** After github.com/OWNER/NAME, these paths download one file. They are not directories of the repository. */
const fileDownloadPath = /^\/(raw|releases\/(latest\/)?download)\//;

const absoluteOrParentPath = /^(\/|\.\.(\/|$))/;

const maxDownloads = 1000;

/** Whether a path leads out of the directory at which it starts. */
const isOutside = (path: string) => absoluteOrParentPath.test(cleanPath(path));

interface RepositoryDirectory {
  /** The URL of the repository's raw files, with a trailing slash. */
  rawUrl: string;
  /** Relative to the top of the repository. */
  folder: string;
}

/** Accepts github.com/OWNER/NAME[/PATH][?ref=REF]. */
function parseRepository(url: string): RepositoryDirectory | undefined {
  const { owner, name, path = '', query } = parseGitHubRemote(url) ?? {};
  if (!owner || !name || fileDownloadPath.test(path)) return undefined;
  const parameters = new URLSearchParams(query);
  const ref = parameters.get('ref') || parameters.get('version') || 'HEAD';
  const rawUrl = rawContentUrl(owner, name, ref.split('/').map(encodeURIComponent));
  return { rawUrl, folder: cleanPath(`./${path}`) };
}

const isFileUrl = (name: string) => /^https?:\/\//.test(name) && !parseRepository(name);

/** Downloads each URL once. Resolves to undefined for a 404. */
function downloader({ web, signal }: KubectlIo) {
  const cache = new Map<string, Uint8Array | undefined>();
  const limit = new BufferLimit();
  const get = async (url: string) => {
    if (!web) throw new Error('only the cluster can be reached from here');
    if (cache.size >= maxDownloads) throw new Error(`a build is limited to ${maxDownloads} downloads`);
    const response = await web(url, { signal });
    if (response.ok) return limit.check(await readLimited(response.body ?? undefined));
    if (response.status !== 404) throw new Error(gitHubRateLimit(url, response) ?? `status code ${response.status}`);
    return undefined;
  };
  return async (url: string) => {
    try {
      if (!cache.has(url)) cache.set(url, await get(url));
      return cache.get(url);
    } catch (error) {
      throw new Error(`unable to read URL "${url}": ${messageOf(error)}`);
    }
  };
}

/** Reads what one kustomization refers to. A `name` is a path from its directory, or a URL. */
export interface Loader {
  /** The path or URL of the directory. */
  root: string;
  /** Undefined if `name` is not a file. */
  find(name: string): Promise<Uint8Array | undefined>;
  bytes(name: string): Promise<Uint8Array>;
  text(name: string): Promise<string>;
  /** The names in a local directory. */
  list(name: string): Promise<string[] | undefined>;
  /** The loader for another kustomization, such as a base or a component. */
  enter(name: string): Promise<Loader>;
  warn(message: string): void;
}

/** What all the loaders of one build share. */
interface Build {
  io: KubectlIo;
  rootOnly: boolean;
  download(url: string): Promise<Uint8Array | undefined>;
}

/** The operations in which a local directory and one in a repository differ. */
interface Directory extends Pick<Loader, 'root' | 'list' | 'enter'> {
  read(name: string): Promise<Uint8Array | undefined>;
  notFoundMessage(name: string): string;
}

function loaderFor({ io, download }: Build, { root, list, enter, read, notFoundMessage }: Directory): Loader {
  const find = (name: string) => (isFileUrl(name) ? download(name) : read(name));
  const bytes = async (name: string) => {
    const content = await find(name);
    if (!content) throw new Error(notFoundMessage(name));
    return content;
  };
  const text = async (name: string) => plainLines(requireUnicode(await bytes(name), name));
  const warn = (message: string) => io.stderr(`# Warning: ${message}\n`);
  return { root, find, bytes, text, list, enter, warn };
}

/** Undefined if `name` is a path. Throws if it is a URL of anything but a GitHub repository. */
function enterUrl(build: Build, name: string): Loader | undefined {
  const directory = parseRepository(name);
  if (directory) return repositoryLoader(build, directory);
  if (!remoteAddress.test(name)) return undefined;
  throw new Error(
    `no kustomization can be read from '${name}': remote bases must be public repositories on github.com`,
  );
}

function repositoryLoader(build: Build, { rawUrl, folder }: RepositoryDirectory): Loader {
  const urlOf = (name: string) => {
    const path = joinPath(folder, name);
    if (isOutside(path)) throw new Error(`security; '${path}' is outside the repository ${rawUrl}`);
    return rawUrl + path.split('/').map(encodeURIComponent).join('/');
  };
  const root = urlOf('.');
  return loaderFor(build, {
    root,
    read: async (name) => (parseRepository(name) ? undefined : build.download(urlOf(name))),
    notFoundMessage: (name) => `'${name}' was not found in ${root}`,
    list: async () => undefined,
    enter: async (name) => enterUrl(build, name) ?? repositoryLoader(build, { rawUrl, folder: joinPath(folder, name) }),
  });
}

/** Whether the file `name` is in or below `folder`, which may be a relative path. */
function staysIn(folder: string, name: string): boolean {
  if (!isOutside(name)) return true;
  // A name can leave the folder and return, as ../app/a.yaml does from app.
  const path = joinPath(folder, name);
  // The prefix alone would put ../../a.yaml in the folder "..".
  return isWithin(path, folder) && !isOutside(path.slice(`${folder}/`.length));
}

function localLoader(build: Build, folder: string): Loader {
  const { files } = build.io;
  const pathOf = (name: string) => joinPath(folder, name);
  const list = async (name: string) => files.list(pathOf(name));
  const notFoundMessage = (name: string) =>
    name.includes('://')
      ? `'${name}' was not found`
      : `evalsymlink failure on '${name}' : lstat ${pathOf(name)}: no such file or directory`;

  async function read(name: string): Promise<Uint8Array | undefined> {
    const content = await files.read(pathOf(name));
    if (content === undefined) return undefined;
    if (build.rootOnly && !staysIn(folder, name))
      throw new HintedError(
        `security; file '${pathOf(name)}' is not in or below '${folder}'`,
        'Move the file there, or build with `--load-restrictor LoadRestrictionsNone` and apply the output.',
      );
    return toBytes(content);
  }

  async function enter(name: string): Promise<Loader> {
    const isDirectory = (await list(name)) !== undefined;
    const loader = isDirectory ? localLoader(build, pathOf(name)) : enterUrl(build, name);
    if (!loader) throw new Error(`must build at directory: not a valid directory: ${notFoundMessage(name)}`);
    return loader;
  }

  return loaderFor(build, { root: folder, read, notFoundMessage, list, enter });
}

/** A loader for the working directory. With `rootOnly`, a local file outside its kustomization's directory is refused. */
export const createLoader = (io: KubectlIo, rootOnly: boolean): Loader =>
  localLoader({ io, rootOnly, download: downloader(io) }, '.');
