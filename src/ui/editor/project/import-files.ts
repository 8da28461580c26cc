// Imports dropped or chosen files: image archives into the nodes, and everything else into the file tree.

import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js';
import { scriptMode } from '../../../base/files/mode.ts';
import { pathOf } from '../../../base/files/path.ts';
import { formatMegabytes, sameBytes, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { decodeDocument } from '../../../base/lib/encoding/document.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { skipped } from '../../common/dropped-folder.ts';
import { isFile, type LocalFile, maxImportedFiles } from '../../common/local-files.ts';
import { maxEditableBytes, numberedName } from '../../state/files/editor-file.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';
import { sniffArchive } from './sniff-image.ts';

const maxSentencesInNotice = 3;

/** Converts other encodings to UTF-8, and the line endings of scripts to LF. Everything else keeps its bytes. */
async function contentOf({ name, file }: LocalFile, notices: string[]): Promise<Uint8Array> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (bytes.length > maxEditableBytes) return bytes;
  const decoded = await decodeDocument(bytes);
  // A self-extracting script begins with text.
  if (!decoded || decoded.text.includes('\0')) return bytes;
  const { text, codePage } = decoded;
  if (codePage) {
    notices.push(
      `${name} is not Unicode and was read as ${codePage}. If characters look wrong, save it as UTF-8 and open it again.`,
    );
  }
  const isUtf16 = getBOMEncoding(bytes)?.startsWith('utf-16');
  const isScript = /\.(sh|bash|env)$/.test(name) || text.startsWith('#!');
  return codePage || isUtf16 || isScript ? toBytes(text) : bytes;
}

function summarize(errors: string[], notices: string[]): string {
  if (errors.length <= maxSentencesInNotice) return [...errors, ...notices].slice(0, maxSentencesInNotice).join(' ');
  const listed = errors.slice(0, maxSentencesInNotice - 1);
  return `${listed.join(' ')} ${errors.length - listed.length} more files could not be opened.`;
}

/** Returns a notice, or ''. */
export async function importFiles(found: readonly LocalFile[], files: EditorFiles): Promise<string> {
  const errors: string[] = [];
  const notices: string[] = [];
  const wanted = found.filter(({ name }) => !skipped.test(name));
  if (wanted.length > maxImportedFiles) errors.push(`Only the first ${maxImportedFiles} files were opened.`);
  const read = new Map<string, { bytes: Uint8Array; handle: LocalFile['handle'] }>();
  const { capacity } = files.tree.usage();
  let total = 0;
  for (const local of wanted.filter(isFile).slice(0, maxImportedFiles)) {
    try {
      const archive = await sniffArchive(local.file);
      if (archive === 'damaged')
        errors.push(
          `${local.name} is a truncated or damaged archive, so no image was imported. Save or download it again.`,
        );
      if (archive === 'image') {
        const { loadImage } = await import('../../../cluster/browser/load-image.ts');
        notices.push(await loadImage(local.file));
        continue;
      }
      if (total + local.file.size > capacity)
        throw new Error(`No space left on device (files are limited to ${formatMegabytes(capacity)} in total)`);
      total += local.file.size;
      // macOS reports decomposed accents, which a typed name would not match.
      const name = numberedName(local.name.normalize(), (each) => read.has(each));
      read.set(name, { bytes: await contentOf(local, notices), handle: local.handle });
    } catch (error) {
      errors.push(`${local.name}: ${messageOf(error).replace(/\.?$/, '.')}`);
    }
  }

  const changed = [...read].filter(([name, { bytes }]) => {
    const existing = files.get(name)?.bytes;
    return existing !== undefined && !sameBytes(existing, bytes);
  });
  const replaced = changed.length === 1 ? changed[0]?.[0] : `${changed.length} files`;
  if (changed.length > 0 && !confirm(`Replace ${replaced} in the editor?`)) return '';
  await files.flush();
  const fail = (name: string, error: unknown) => {
    read.delete(name);
    errors.push(`${name}: ${messageOf(error)}.`);
  };
  for (const [name, { bytes }] of read) {
    try {
      files.tree.writeFile(pathOf(name), bytes, { parents: true, ...scriptMode(bytes) });
    } catch (error) {
      fail(name, error);
    }
  }
  for (const { name } of wanted.filter((each) => !isFile(each))) {
    try {
      files.tree.mkdir(pathOf(name.normalize()), { recursive: true });
    } catch (error) {
      fail(name, error);
    }
  }
  await files.tree.sync().catch((error) => {
    // Storage undoes the files that do not fit, and keeps the others.
    for (const [name, { bytes }] of read) {
      const file = files.get(name);
      if (!file || !sameBytes(file.bytes, bytes)) fail(name, error);
    }
    if (errors.length === 0) errors.push(`The files could not be saved: ${messageOf(error)}.`);
  });
  for (const [name, { handle }] of read) files.handles.set(name, handle);
  const names = [...read.keys()];
  files.show(names.find((name) => /\.(ya?ml|json)$/.test(name)) ?? names[0] ?? '');
  if (names.length > 1)
    notices.unshift(`Opened ${names.length} files. To apply a folder, run kubectl apply -f FOLDER.`);
  return summarize(errors, notices);
}
