// Compiles a user's TypeScript, and loads QuickJS with a fixed amount of memory.

import variant from '@jitl/quickjs-wasmfile-release-sync';
import { newQuickJSWASMModuleFromVariant, newVariant, type QuickJSWASMModule } from 'quickjs-emscripten-core';
import { transform } from 'sucrase';
import { messageOf } from '../../../base/lib/errors.ts';
import { memoryMiB, ProgramError } from './errors.ts';

const initialMemoryMiB = 16;
/** A WebAssembly page is 64 KiB. */
const pagesPerMiB = 16;

/** Strips the types and keeps the line numbers. The result is a CommonJS module. Throws a ProgramError. */
export function compile(source: string): string {
  try {
    return transform(source, { transforms: ['typescript', 'imports'], disableESTransforms: true }).code;
  } catch (error) {
    throw new ProgramError('compile', messageOf(error), (error as { loc?: { line: number } }).loc?.line);
  }
}

let loaded: Promise<QuickJSWASMModule> | undefined;

/** QuickJS's own memory limit does not count allocation sizes in WebAssembly, so the instance's memory is the limit. */
export function loadEngine(): Promise<QuickJSWASMModule> {
  if (loaded) return loaded;
  const wasmMemory = new WebAssembly.Memory({
    initial: initialMemoryMiB * pagesPerMiB,
    maximum: memoryMiB * pagesPerMiB,
  });
  loaded = newQuickJSWASMModuleFromVariant(newVariant(variant, { wasmMemory })).catch((error: unknown) => {
    discardEngine();
    throw error;
  });
  return loaded;
}

/** The next run gets a new instance. A program that hit a limit may have left this one inconsistent. */
export function discardEngine(): void {
  loaded = undefined;
}
