// Finds the Compose files to use when none are named.

import { absolute, dirname } from '../../../base/files/path.ts';

/** Resolves with undefined if there is no such file. */
export type Read = (path: string) => Promise<string | Uint8Array | undefined>;

/** The default names of a Compose file, in order of preference. */
const baseNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const overrideNames = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

async function firstExisting(names: string[], folder: string, read: Read): Promise<string | undefined> {
  for (const name of names) {
    const path = absolute(name, folder);
    if ((await read(path)) !== undefined) return path;
  }
  return undefined;
}

/** The default file of the nearest directory that has one, and its override file. */
export async function defaultFiles(folder: string, read: Read): Promise<string[]> {
  const base = await firstExisting(baseNames, folder, read);
  if (!base) return folder === '/' ? [] : defaultFiles(dirname(folder), read);

  const override = await firstExisting(overrideNames, folder, read);
  return override ? [base, override] : [base];
}
