// "#shell-assets" in the packed command. It reads the WebAssembly programs from the built page, so that the package
// contains them only once.

import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as assets from '../shell/wasm/assets.ts';
import { builtSite } from './bridge/site/built-site.ts';

/** The content hash before a file's extension. */
const assetHash = /-[\w-]{8}(?=\.\w+$)/;

let names: string[] | undefined;

/** Finds a file in the page's assets by its name without the hash. */
function siteAsset(name: string): URL {
  const folder = join(builtSite(), 'assets');
  names ??= readdirSync(folder);
  const hashedName = names.find((each) => each.replace(assetHash, '') === name);
  return pathToFileURL(join(folder, hashedName ?? name));
}

export const programUrl: typeof assets.programUrl = (url) => siteAsset(posix.basename(url.pathname));

export const jqOptions: typeof assets.jqOptions = () => ({ wasmURL: siteAsset('jq.wasm') });

/** scripts/lib/command.mjs writes this file. */
export const workerScript: typeof assets.workerScript = () =>
  readFileSync(join(import.meta.dirname, 'utility-worker.js'), 'utf8');
