// Fetches and compiles each WebAssembly module on first use.

import { download } from '../../base/env/download.ts';
import { bodyOf, gunzip, isGzip } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';

const modules = new Map<string, Promise<WebAssembly.Module>>();

const compileBytes = async (bytes: Uint8Array<ArrayBuffer>) =>
  WebAssembly.compile(isGzip(bytes) ? await gunzip(bytes) : bytes);

async function compile(url: URL): Promise<WebAssembly.Module> {
  try {
    if (url.protocol === 'file:')
      return await compileBytes(new Uint8Array(process.getBuiltinModule('node:fs').readFileSync(url)));
    return await download(async (get) => compileBytes(await bodyOf(await get(url.href))));
  } catch (error) {
    modules.delete(url.href);
    throw new Error(`the program could not be loaded: ${messageOf(error)}`);
  }
}

export function moduleAt(url: URL): Promise<WebAssembly.Module> {
  if (!modules.has(url.href)) modules.set(url.href, compile(url));
  return modules.get(url.href)!;
}
