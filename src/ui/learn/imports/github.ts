// Lists the files of a public GitHub repository.
//
// GitHub allows 60 anonymous API requests an hour per IP address, which a class often shares. Raw content does not
// count towards that limit, so the API is used only to list a folder that has no index file.

import { decodeText } from '../../../base/lib/encoding/unicode.ts';
import { type GitHubTree, gitHubRateLimit, rawContentUrl, treeUrl } from '../../../base/lib/http/github.ts';
import { isMainFile } from '../../../lessons/format/file-names.ts';

/** Resolves to undefined if the URL does not exist. */
type Download = (url: string) => Promise<Uint8Array | undefined>;

interface Listing {
  /** Paths are relative to the folder. The size is 0 if it is unknown. */
  files: { path: string; size: number }[];
  /** The raw content URL of the folder, with a trailing slash. */
  base: string;
  /** The path that names the folder in messages and lesson IDs: empty, or with a trailing slash. */
  folder: string;
}

const indexFile = 'lessons.txt';
const zipAdvice = 'choose Code > Download ZIP on GitHub, then "Open a zip" here';

/** Explains a 403 or 429 response from GitHub, with other ways to open the lessons. */
export function gitHubRefusal(url: string, response: Response): string | undefined {
  const cause = gitHubRateLimit(url, response);
  const prevention =
    new URL(url).host === 'api.github.com'
      ? ` The author can avoid this limit by running "git ls-files > ${indexFile}" in the lessons' folder and committing that file.`
      : '';
  return cause && `${cause}, or ${zipAdvice}.${prevention}`;
}

/** git ls-files quotes a non-ASCII path and writes its bytes in octal. */
function unquote(line: string): string {
  if (!/^".*"$/.test(line)) return line;
  const toPercent = (_: string, octal: string) => `%${Number.parseInt(octal, 8).toString(16)}`;
  // Percent-encoding turns the backslash of each escape into %5C.
  const octalEscape = /%5C([23][0-7]{2})/g;
  const encoded = encodeURIComponent(line.slice(1, -1));
  return decodeURIComponent(encoded.replace(octalEscape, toPercent));
}

/** Undefined if the file does not exist, or is not an index. */
async function readIndex(url: string, download: Download): Promise<Listing['files'] | undefined> {
  const paths = decodeText((await download(url)) ?? new Uint8Array())
    .split('\n')
    .map((line) => unquote(line.trim()).replaceAll('\\', '/').replace(/^\.\//, ''))
    .filter((path) => path && !path.startsWith('#') && !path.split('/').includes('..'));
  return paths.some(isMainFile) ? paths.map((path) => ({ path, size: 0 })) : undefined;
}

const asFolder = (segments: readonly string[]) => segments.map((each) => `${decodeURIComponent(each)}/`).join('');

/** A URL does not show where the branch name ends and the folder starts, so this tries the shortest name first. */
async function readTree(repository: string, segments: string[], download: Download): Promise<Listing['files']> {
  const get = async (ref: string) => {
    const bytes = await download(treeUrl(repository, ref));
    return bytes && (JSON.parse(decodeText(bytes)) as GitHubTree);
  };
  for (let length = 1; length <= segments.length; length++) {
    const branch = segments.slice(0, length).join('%2F');
    let folder = asFolder(segments.slice(length));
    let listed = await get(branch);
    if (listed?.truncated && folder) {
      listed = await get(`${branch}:${segments.slice(length).join('%2F')}`);
      folder = '';
    }
    if (!listed) continue;
    if (listed.truncated)
      throw new Error(`${repository} is too large to list. Use the URL of the lessons' folder, or ${zipAdvice}.`);
    return listed.tree
      .filter(({ type, path }) => type === 'blob' && path.startsWith(folder))
      .map(({ path, size = 0 }) => ({ path: path.slice(folder.length), size }));
  }
  throw new Error(`The repository ${repository} or its branch was not found. Check the URL, and that it is public.`);
}

/** Accepts /OWNER/NAME, optionally followed by /tree/BRANCH/FOLDER or /blob/BRANCH/FOLDER/FILE. */
export async function listGitHub({ pathname }: URL, download: Download): Promise<Listing> {
  const [owner, name, kind, ...rest] = pathname.split('/').filter(Boolean);
  if (!owner || !name) throw new Error('Expected the URL of a repository: https://github.com/OWNER/NAME');
  const repository = `${owner}/${name.replace(/\.git$/, '')}`;
  const [first = 'HEAD', ...others] = rest;
  if (kind === 'blob' || kind === 'raw') others.pop();
  const segments = [first, ...others];
  const base = rawContentUrl(owner, name, segments);
  const files = (await readIndex(base + indexFile, download)) ?? (await readTree(repository, segments, download));
  return { files, base, folder: asFolder(others) };
}
