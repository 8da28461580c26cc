// A sandbox as bytes: gzipped JSON, in a file or, if it is short, in a link. It holds either everything there is (the store's backup, what the page keeps beside it), or
// what makes the same cluster anew (sandbox-recipe.ts).
//
// Invariant: what one version writes every later one reads. A change that older ones could not read raises `format`; each content is written in the oldest format that
// can hold it.

import { collect, gunzip, streamOf, toBytes } from '../env/bytes.ts';
import { messageOf } from '../env/errors.ts';
import {
  damaged,
  type Fields,
  isFields,
  isTexts,
  readConfig,
  readRecipe,
  type SandboxRecipe,
} from './sandbox-recipe.ts';

export interface SandboxContent {
  /** Cluster ms since the epoch: time does not go back where the file is opened. */
  now: number;
  /** The page's settings, by key. */
  kept: Record<string, string>;
  /** As restoreBackup reads it. */
  store: string;
}

const kind = 'DrydockSandbox';
const format = 3;

function formatOf(content: SandboxContent | SandboxRecipe): number {
  if ('store' in content) return 1;
  return content.actions || content.faults.troubles || content.seed !== undefined ? 3 : 2;
}

export async function packSandbox(content: SandboxContent | SandboxRecipe): Promise<Blob> {
  const written = { kind, format: formatOf(content), ...content };
  const text = streamOf(toBytes(JSON.stringify(written)));
  return new Blob([await collect(text.pipeThrough(new CompressionStream('gzip')))], { type: 'application/gzip' });
}

/** Rejects with what is wrong with the file, in words for the reader. */
export async function unpackSandbox(file: Blob): Promise<SandboxContent | SandboxRecipe> {
  let content: unknown;
  try {
    content = JSON.parse(new TextDecoder().decode(await gunzip(new Uint8Array(await file.arrayBuffer()))));
  } catch (error) {
    throw new Error(`this is no sandbox that Drydock saved, or it is damaged (${messageOf(error)})`);
  }
  if (!isFields(content) || content['kind'] !== kind) throw new Error('this is no sandbox that Drydock saved');
  if (typeof content['format'] !== 'number' || content['format'] > format)
    throw new Error('a newer version of Drydock saved this sandbox: open it there');
  return content['format'] === 1 ? readContent(content) : readRecipe(content);
}

async function readContent({ now, kept, store }: Fields): Promise<SandboxContent> {
  if (typeof now !== 'number' || typeof store !== 'string' || !isTexts(kept)) throw damaged();
  // what is still to be done to a cluster is a recipe's matter, and is said before it is opened
  const { 'drydock/arriving': _, ...settings } = kept;
  const config = settings['drydock/config'];
  if (config !== undefined) await readConfig(config);
  return { now, kept: settings, store };
}
