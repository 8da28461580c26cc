// Downloads from public GitHub repositories. Raw content allows CORS and does not count towards the API's rate limit.

export interface GitHubTree {
  /** The type is 'blob', 'tree', or 'commit' for a submodule. The mode is git's, in octal. */
  tree: { path: string; type: string; mode: string; size?: number }[];
  truncated?: boolean;
}

/** Lists a repository as a GitHubTree. `ref` is URL-encoded. */
export const treeUrl = (repository: string, ref: string): string =>
  `https://api.github.com/repos/${repository}/git/trees/${ref}?recursive=1`;

const remotePrefix = /^(?:git::)?(?:(?:https?|ssh):\/\/)?(?:git@|www\.)?github\.com[:/]/i;
const repositoryPath = /^(?<owner>[\w-]+)\/(?<name>[\w.-]+)(?<path>\/[^?]*)?(?<query>\?.*)?$/;

/** Accepts the HTTPS, SSH and scheme-less forms of github.com/OWNER/NAME[/PATH][?QUERY]. */
export function parseGitHubRemote(url: string) {
  if (!remotePrefix.test(url)) return undefined;
  const { owner, name, path = '', query } = repositoryPath.exec(url.replace(remotePrefix, ''))?.groups ?? {};
  return owner && name ? { owner, name, path, query } : undefined;
}

/** `segments` are the URL-encoded parts of a ref and a folder. The result has a trailing slash. */
export const rawContentUrl = (owner: string, name: string, segments: string[]): string =>
  `https://raw.githubusercontent.com/${owner}/${name.replace(/\.git$/, '')}/${segments.join('/')}/`;

const isQuotaExhausted = (headers: Headers) => headers.get('x-ratelimit-remaining') === '0';

/** Explains a 403 or 429 response from GitHub. */
export function gitHubRateLimit(url: string, { status, headers }: Response): string | undefined {
  const { host } = new URL(url);
  if (status !== 403 && status !== 429) return undefined;
  if (host !== 'api.github.com' && host !== 'raw.githubusercontent.com') return undefined;

  const reset = isQuotaExhausted(headers) ? Number(headers.get('x-ratelimit-reset')) : undefined;
  const seconds = Number(headers.get('retry-after'));
  const isCertain = reset || seconds || status === 429;
  const cause = isCertain
    ? "GitHub's rate limit for your network's IP address has been reached."
    : "GitHub refused the request (403), probably because of its rate limit for your network's IP address.";
  if (seconds) return `${cause} Try again in ${Math.ceil(seconds / 60)} min`;
  if (!reset) return `${cause} Try again later`;
  const resetTime = new Date(reset * 1000).toLocaleTimeString([], { timeStyle: 'short' });
  return `${cause} Try again after ${resetTime}, when it resets`;
}

/** Seconds. A page cannot read Retry-After unless CORS exposes it. */
const defaultDelays = [5, 15, 60];
const maxDelay = 300;

/**
 * Wraps `get` to retry rate-limited requests after their Retry-After. Concurrent requests share one `wait`, and none is
 * sent during it. After three retries, or if the delay exceeds five minutes, the refusal is returned.
 */
export function withRetryAfter(get: (url: string) => Promise<Response>, wait: (seconds: number) => Promise<void>) {
  let waiting: Promise<void> | undefined;
  return async (url: string): Promise<Response> => {
    for (let retries = 0; ; retries++) {
      await waiting;
      const response = await get(url);
      const { status, headers } = response;
      const seconds = Number(headers.get('retry-after'));
      const isThrottled = status === 429 && !isQuotaExhausted(headers);
      const isBrief = seconds ? seconds <= maxDelay : isThrottled;
      const fallback = defaultDelays[retries];
      if (!fallback || !isBrief || !gitHubRateLimit(url, response)) return response;
      waiting ??= wait(seconds || fallback).finally(() => {
        waiting = undefined;
      });
    }
  };
}
