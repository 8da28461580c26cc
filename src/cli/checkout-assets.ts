// "#shell-assets" in the bundles that a checkout caches. It reads the WebAssembly programs from the sources.

import { posix, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as assets from '../shell/wasm/assets.ts';

/** A relative path, which scripts/lib/bundle.mjs defines. */
declare const checkoutFromBundle: string;

const source = pathToFileURL(resolve(import.meta.dirname, checkoutFromBundle, 'src/shell/wasm/assets.ts'));

export const programUrl: typeof assets.programUrl = (url) =>
  new URL(`programs/${posix.basename(url.pathname)}`, source);

export const { jqOptions } = assets;

export const workerScript = () => assets.workerScript(source);
