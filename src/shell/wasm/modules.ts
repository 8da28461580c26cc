// Fetches and compiles each WebAssembly module on first use.

import { gunzip, isGzip } from '../../lib/encoding/bytes.ts';
import { messageOf } from '../../lib/errors.ts';

const modules = new Map<string, Promise<WebAssembly.Module>>();

async function download(url: URL): Promise<Uint8Array<ArrayBuffer>> {
  if (url.protocol === 'file:') return new Uint8Array(process.getBuiltinModule('node:fs').readFileSync(url));
  const response = await fetch(url);
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return new Uint8Array(await response.arrayBuffer());
}

async function compile(url: URL): Promise<WebAssembly.Module> {
  try {
    const bytes = await download(url);
    return await WebAssembly.compile(isGzip(bytes) ? await gunzip(bytes) : bytes);
  } catch (error) {
    modules.delete(url.href);
    throw new Error(`the program could not be loaded: ${messageOf(error)}`);
  }
}

export function moduleAt(url: URL): Promise<WebAssembly.Module> {
  if (!modules.has(url.href)) modules.set(url.href, compile(url));
  return modules.get(url.href)!;
}
