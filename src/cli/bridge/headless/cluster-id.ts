// The ID with which a persistent headless cluster labels its resources on Docker engines.

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withErrorContext } from '../../../base/lib/errors.ts';
import { unsealPki } from './pki-file.ts';

export const pkiFileIn = (dataDir: string): string => join(dataDir, 'pki.json');

/** `caBundle` is the certificate of the cluster's CA. */
export const clusterIdOf = (caBundle: string): string =>
  createHash('sha256').update(caBundle).digest('hex').slice(0, 16);

/** Undefined if no cluster has used the directory. Throws if its pki.json is damaged. */
export function readClusterId(dataDir: string): string | undefined {
  const file = pkiFileIn(dataDir);
  if (!existsSync(file)) return undefined;
  const { value } = withErrorContext(`cannot read ${file}`, () => unsealPki(readFileSync(file, 'utf8')));
  return clusterIdOf(value.certificate);
}
