// Reads lessons from local files, a zip archive or a URL. Only files that belong to a lesson are read.

import { base64OfBytes } from '../../../base/lib/encoding/base64.ts';
import { decodeDocument } from '../../../base/lib/encoding/document.ts';
import { decodeText } from '../../../base/lib/encoding/unicode.ts';
import type { Texts } from '../../../cluster/learner/imported-lesson.ts';
import { aliasesOf } from '../../../lessons/format/file-names.ts';
import { diagramFiles, lessonFiles } from '../../../lessons/format/imported.ts';
import { indexFiles, rootOf, scenarioFiles } from '../../../lessons/killercoda/index-file.ts';
import { isRaster, picturesIn } from '../../../lessons/killercoda/pictures.ts';
import { binaryMark } from '../../../lessons/killercoda/scenario.ts';
import { gitHubRefusal, listGitHub } from './github.ts';

/** The limit for one import. Every sandbox file carries all imported lessons. */
const maxBytes = 1_500_000;
const maxIndexBytes = 100_000;
const maxScenarios = 500;
const concurrentReads = 32;
const inAssetsFolder = /(^|\/)assets\//;

/** Called for each file that is not Unicode. */
export type OnGuess = (path: string, codePage: string) => void;

/** `entries` have the size 0 if it is unknown. `readFile` resolves to undefined if a file does not exist. */
async function readLessons(
  entries: readonly { path: string; size: number }[],
  readFile: (path: string) => Promise<Uint8Array | undefined>,
  onGuess: OnGuess | undefined,
): Promise<Texts> {
  const sizes = new Map(entries.map(({ path, size }) => [path, size]));
  const aliases = aliasesOf([...sizes.keys()]);
  for (const [alias, path] of aliases) sizes.set(alias, sizes.get(path) ?? 0);
  const read = (path: string) => readFile(aliases.get(path) ?? path);
  const sizeOf = (path: string) => sizes.get(path) ?? 0;
  const paths = [...sizes.keys()];
  const tooLarge = `The lessons are larger than ${maxBytes / 1e6} MB. Remove large files from their folders, or open a single folder.`;

  const texts: Record<string, string> = {};
  let remaining = maxBytes;
  const readAll = async (wanted: string[]) => {
    const found: { path: string; bytes: Uint8Array | undefined }[] = [];
    for (let at = 0; at < wanted.length; at += concurrentReads) {
      const batch = wanted.slice(at, at + concurrentReads);
      const reads = batch.map(async (path) => ({ path, bytes: await read(path) }));
      found.push(...(await Promise.all(reads)));
    }
    return found;
  };
  const add = async (path: string, bytes: Uint8Array) => {
    const decoded = await decodeDocument(bytes);
    if (decoded?.codePage) onGuess?.(path, decoded.codePage);
    const keepsBytes = !decoded && (isRaster(path) || inAssetsFolder.test(path));
    texts[path] = keepsBytes ? binaryMark + base64OfBytes(bytes) : (decoded?.text ?? decodeText(bytes));
    remaining -= bytes.length;
  };
  const addIfFits = async (path: string, bytes: Uint8Array | undefined) => {
    if (bytes && bytes.length <= remaining) await add(path, bytes);
  };
  const addAll = async (wanted: string[]) => {
    const declaredBytes = wanted.reduce((sum, path) => sum + sizeOf(path), 0);
    if (declaredBytes > remaining) throw new Error(tooLarge);
    for (const { path, bytes } of await readAll(wanted)) {
      if (!bytes) throw new Error(`${path} is listed but was not found. If there is a lessons.txt, it is out of date.`);
      await add(path, bytes);
    }
    if (remaining < 0) throw new Error(tooLarge);
  };

  await addAll([...lessonFiles(paths).values()].flat());

  // Beside lessons, a large index.json is something else, such as a site's search index.
  const hasLessons = remaining < maxBytes;
  const indexLimit = hasLessons ? maxIndexBytes : Number.POSITIVE_INFINITY;
  const indexes = indexFiles(paths).filter((path) => !(path in texts) && sizeOf(path) < indexLimit);
  if (indexes.length > maxScenarios)
    throw new Error(`There are more than ${maxScenarios} scenarios. Open a single folder.`);
  await addAll(indexes);

  const scenarios = indexes.map((path) => ({
    root: rootOf(path),
    files: scenarioFiles(path, texts[path] ?? '', paths),
  }));
  const used = new Set(scenarios.flatMap(({ files }) => files));
  for (const path of indexes) if (!used.has(path)) delete texts[path];
  await addAll([...used].filter((path) => !(path in texts)));

  // A diagram that is missing or does not fit only causes a warning.
  const diagrams = diagramFiles(texts).filter((path) => !(path in texts) && sizeOf(path) <= remaining);
  for (const { path, bytes } of await readAll(diagrams)) await addIfFits(path, bytes);

  const pictures = scenarios.flatMap(({ root, files }) =>
    files.flatMap((file) => picturesIn(texts[file] ?? '', file, root, (path) => sizes.has(path))),
  );
  // Pictures are read one at a time, so that those that do not fit are not downloaded.
  for (const path of new Set(pictures.map(({ path }) => path))) {
    if (path === undefined || path in texts || sizeOf(path) > remaining) continue;
    await addIfFits(path, await read(path).catch(() => undefined));
  }
  return texts;
}

const bytesOf = async (from: Blob | Response) => new Uint8Array(await from.arrayBuffer());

async function unzip(bytes: Uint8Array, onGuess: OnGuess | undefined): Promise<Texts> {
  const { listZip } = await import('./zip.ts');
  const entries = new Map((await listZip(bytes)).map((entry) => [entry.path, entry]));
  return readLessons([...entries.values()], async (path) => entries.get(path)?.read(), onGuess);
}

/** Reads the files of a folder, or a single zip archive. */
export async function fromFiles(files: readonly { name: string; file: File }[], onGuess?: OnGuess): Promise<Texts> {
  const [only] = files;
  if (files.length === 1 && only && /\.zip$/i.test(only.name)) return unzip(await bytesOf(only.file), onGuess);
  return readLessons(
    files.map(({ name, file }) => ({ path: name.normalize(), size: file.size })),
    async (path) => {
      const found = files.find(({ name }) => name.normalize() === path);
      return found && bytesOf(found.file);
    },
    onGuess,
  );
}

const encodePath = (path: string) => path.split('/').map(encodeURIComponent).join('/');

/** Reads a GitHub repository, a zip archive, or a Markdown file with its diagrams. */
export async function fromUrl(
  href: string,
  get: (url: string) => Promise<Response>,
  onGuess?: OnGuess,
): Promise<Texts> {
  const url = URL.canParse(href) ? new URL(href) : undefined;
  if (!url || !/^https?:$/.test(url.protocol)) throw new Error('The URL must start with https://');
  const download = async (from: string) => {
    const response = await get(from);
    if (response.ok) return bytesOf(response);
    if (response.status === 404) return undefined;
    throw new Error(gitHubRefusal(from, response) ?? `The server returned ${response.status} for ${from}`);
  };

  if (/^(www\.)?github\.com$/.test(url.hostname) && !/\.zip$/i.test(url.pathname)) {
    const { files, base, folder } = await listGitHub(url, download);
    return readLessons(
      files.map(({ path, size }) => ({ path: folder + path, size })),
      (path) => download(base + encodePath(path.slice(folder.length))),
      onGuess,
    );
  }
  const bytes = await download(url.href);
  if (!bytes) throw new Error(`${url.href} was not found, or is not public.`);
  if (/\.md$/i.test(url.pathname)) {
    const folder = `${decodeURIComponent(url.pathname.split('/').at(-2) || 'lesson')}/`;
    const lesson = `${folder}lesson.md`;
    const readFile = async (path: string) => {
      if (path === lesson) return bytes;
      const sibling = new URL(encodePath(path.slice(folder.length)), url);
      // Object stores return 403 for a missing file.
      return download(sibling.href).catch(() => undefined);
    };
    return readLessons([{ path: lesson, size: bytes.length }], readFile, onGuess);
  }
  const hasZipSignature = bytes[0] === 0x50 && bytes[1] === 0x4b;
  if (!hasZipSignature) throw new Error('The URL is not a GitHub repository, a zip archive or a lesson.md file.');
  return unzip(bytes, onGuess);
}
