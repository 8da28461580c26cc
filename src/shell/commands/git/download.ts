// Downloads a GitHub repository into memory: one API request lists it, and the files come as raw content.

import { sleep } from '../../../base/env/clock.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { readLimited } from '../../../base/lib/buffer-limit.ts';
import { formatSize } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { DownloadError } from '../../../base/lib/http/download-error.ts';
import {
  type GitHubTree,
  gitHubRateLimit,
  parseGitHubRemote,
  rawContentUrl,
  treeUrl,
  withRetryAfter,
} from '../../../base/lib/http/github.ts';
import type { ShellIo } from '../../command.ts';

const maxFiles = 5000;
const maxBytes = 64e6;
const concurrency = 8;
/** GitHub's response for a repository without commits. */
const emptyRepositoryStatus = 409;
/** A path segment that is empty, ".", ".." or ".git". */
const forbiddenSegment = /(^|\/)(\.{0,2}|\.git)(\/|$)/i;
const urlCredentials = /\/\/[^/]*@/;
const zipAdvice = 'choose Code > Download ZIP on GitHub, unpack it and drop the folder that you need on this page';

interface Remote {
  owner: string;
  name: string;
}
type Listed = GitHubTree['tree'][number];
export type Entry = Listed & { content: Uint8Array };
type Get = (url: string) => Promise<Response>;

export function parseRemote(url: string): Remote {
  const remote = parseGitHubRemote(url);
  if (!remote && !url.includes(':')) throw new Error(`repository '${url}' does not exist`);
  if (!remote)
    throw new Error(
      `unable to access '${url.replace(urlCredentials, '//')}': only public repositories at https://github.com/OWNER/NAME can be cloned here, without credentials`,
    );
  const { owner, name, path } = remote;
  if (path.length > 1)
    throw new Error(
      `repository '${url}' not found\nhint: Clone https://github.com/${owner}/${name}, and choose a branch with -b.`,
    );
  return { owner, name: name.replace(/\.git$/, '') };
}

/** Lists the repository's files, symbolic links and submodules. */
async function list(repository: string, branch: string, get: Get): Promise<Listed[]> {
  const response = await get(treeUrl(repository, encodeURIComponent(branch || 'HEAD')));
  if (!response.ok) {
    if (branch && (await get(treeUrl(repository, 'HEAD'))).status !== 404)
      throw new Error(`Remote branch ${branch} not found in upstream origin`);
    if (response.status === emptyRepositoryStatus) return [];
    throw new Error(
      `repository 'https://github.com/${repository}/' not found\nhint: Only public repositories can be cloned here.`,
    );
  }
  const listing = (await response.json().catch(() => null)) as GitHubTree | null;
  if (!Array.isArray(listing?.tree)) throw new Error('the response from api.github.com is not a list of files');
  const entries = listing.tree.filter(({ type }) => type !== 'tree');
  const bytes = entries.reduce((sum, { size = 0 }) => sum + size, 0);
  if (listing.truncated || entries.length > maxFiles || bytes > maxBytes)
    throw new Error(
      `${repository} is too large: it has ${listing.truncated ? 'over ' : ''}${entries.length} files and ${formatSize(bytes)}, and the limits are ${maxFiles} files and ${formatSize(maxBytes)}\nhint: Instead, ${zipAdvice}.`,
    );
  const invalid = entries.find(({ path }) => forbiddenSegment.test(path));
  if (invalid) throw new Error(`invalid path '${invalid.path}'`);
  return entries;
}

/** An empty `branch` means the default one. The first failure cancels the other requests. */
export async function downloadRepository(
  { owner, name }: Remote,
  branch: string,
  io: ShellIo,
  onProgress: (done: number, total: number) => void,
): Promise<Entry[]> {
  const stop = new AbortController();
  const signal = AbortSignal.any([stop.signal, io.signal ?? stop.signal]);
  const failure = (url: string, cause: unknown) => new Error(`unable to access '${url}': ${messageOf(cause)}`);
  const request: Get = async (url) => {
    signal.throwIfAborted();
    if (!io.web) throw failure(url, 'only the cluster can be reached from here');
    return io.web(url, { signal }).catch((error) => {
      throw failure(url, error instanceof DownloadError ? error.reason : error);
    });
  };
  const retrying = withRetryAfter(request, (seconds) => {
    io.stderr(`warning: GitHub's rate limit was reached. Retrying in ${seconds} s.\n`);
    // The cluster's clock may be paused or fast.
    const clock = new ScaledClock();
    return sleep(clock, seconds * 1000, signal).finally(() => clock.close());
  });
  const get: Get = async (url) => {
    const response = await retrying(url);
    if (response.ok || response.status === 404 || response.status === emptyRepositoryStatus) return response;
    const rateLimit = gitHubRateLimit(url, response);
    throw failure(
      url,
      rateLimit ? `${rateLimit}, or ${zipAdvice}.` : `The requested URL returned error: ${response.status}`,
    );
  };

  const entries = (await list(`${owner}/${name}`, branch, get)).map(
    (entry): Entry => ({ ...entry, content: new Uint8Array() }),
  );
  const base = rawContentUrl(owner, name, (branch || 'HEAD').split('/').map(encodeURIComponent));
  const blobs = entries.filter(({ type }) => type === 'blob');
  const queue = blobs.values();
  let done = 0;
  let bytes = 0;
  async function work() {
    for (const entry of queue) {
      const url = base + entry.path.split('/').map(encodeURIComponent).join('/');
      const { ok, status, body } = await get(url);
      if (!ok) throw failure(url, `The requested URL returned error: ${status}`);
      entry.content = await readLimited(body ?? undefined).catch((error) => Promise.reject(failure(url, error)));
      bytes += entry.content.length;
      if (bytes > maxBytes) throw new Error(`the download exceeds the limit of ${formatSize(maxBytes)}`);
      signal.throwIfAborted();
      onProgress(++done, blobs.length);
    }
  }
  await Promise.all(Array.from({ length: concurrency }, work)).finally(() => stop.abort());
  return entries;
}
