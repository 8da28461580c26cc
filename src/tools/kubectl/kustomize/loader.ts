// Reads the files of a kustomization, from the terminal's file system or from a public GitHub repository.
//
// Invariants: a remote kustomization reads no local file, and every download goes through `io.web`.

import { joinPath } from '../../../base/files/path.ts';
import { BufferLimit, readLimited } from '../../../base/lib/buffer-limit.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { plainLines } from '../../../base/lib/encoding/text.ts';
import { requireUnicode } from '../../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { gitHubRateLimit, parseGitHubRemote, rawContentUrl } from '../../../base/lib/http/github.ts';
import { HintedError } from '../cli/errors.ts';
import type { KubectlIo } from '../io.ts';

const remoteAddress = /^(\w+:\/\/|git[@:])/;

const fileDownloadPath = /^\/(raw|releases\/(latest\/)?download)\//;

const absoluteOrParentPath = /^(\/|\.\.(\/|$))/;

const maxDownloads = 1000;

const isOutside = (path: string) => absoluteOrParentPath.test(path);

/** Accepts github.com/OWNER/NAME[/PATH][?ref=REF]. */
function parseRepository(url: string): { base: string; path: string } | undefined {
  const { owner, name, path = '', query } = parseGitHubRemote(url) ?? {};
  if (!owner || !name || fileDownloadPath.test(path)) return undefined;
  const parameters = new URLSearchParams(query);
  const ref = parameters.get('ref') || parameters.get('version') || 'HEAD';
  return { base: rawContentUrl(owner, name, ref.split('/').map(encodeURIComponent)), path: joinPath('.', `.${path}`) };
}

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

export interface Loader {
  /** The path or URL of the directory. */
  root: string;
  /** Undefined if `name` is not a file. */
  find(name: string): Promise<Uint8Array | undefined>;
  bytes(name: string): Promise<Uint8Array>;
  text(name: string): Promise<string>;
  /** The names in a local directory. */
  list(name: string): Promise<string[] | undefined>;
  enter(directory: string): Promise<Loader>;
  warn(message: string): void;
}

/** A loader for the working directory. With `rootOnly`, a file outside its kustomization's directory is refused. */
export function createLoader(io: KubectlIo, rootOnly: boolean): Loader {
  const download = downloader(io);
  const warn = (message: string) => io.stderr(`# Warning: ${message}\n`);
  // `base` is the URL of the repository's raw files. It is empty for a local directory.
  const open = (folder: string, base = ''): Loader => {
    const locate = (name: string) => {
      const path = joinPath(folder, name);
      if (base && isOutside(path)) throw new Error(`security; '${path}' is outside the repository ${base}`);
      return base ? base + path.split('/').map(encodeURIComponent).join('/') : path;
    };
    const notFoundMessage = (name: string) =>
      base || name.includes('://')
        ? `'${name}' was not found${base && ` in ${loader.root}`}`
        : `evalsymlink failure on '${name}' : lstat ${locate(name)}: no such file or directory`;
    const loader: Loader = {
      root: locate('.'),
      warn,
      async find(name) {
        const repository = parseRepository(name);
        if (!repository && /^https?:\/\//.test(name)) return download(name);
        if (base) return repository ? undefined : download(locate(name));
        const content = await io.files.read(locate(name));
        if (content === undefined) return undefined;
        if (rootOnly && isOutside(joinPath('.', name)) && !locate(name).startsWith(`${folder}/`))
          throw new HintedError(
            `security; file '${locate(name)}' is not in or below '${folder}'`,
            'Move the file there, or build with `--load-restrictor LoadRestrictionsNone` and apply the output.',
          );
        return toBytes(content);
      },
      async bytes(name) {
        const content = await loader.find(name);
        if (!content) throw new Error(notFoundMessage(name));
        return content;
      },
      text: async (name) => plainLines(requireUnicode(await loader.bytes(name), name)),
      list: async (name) => (base ? undefined : io.files.list(locate(name))),
      async enter(name) {
        if (await loader.list(name)) return open(joinPath(folder, name));
        const repository = parseRepository(name);
        if (repository) return open(repository.path, repository.base);
        if (remoteAddress.test(name))
          throw new Error(
            `no kustomization can be read from '${name}': remote bases must be public repositories on github.com`,
          );
        if (!base) throw new Error(`must build at directory: not a valid directory: ${notFoundMessage(name)}`);
        return open(joinPath(folder, name), base);
      },
    };
    return loader;
  };
  return open('.');
}
