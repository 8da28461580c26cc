// Compiles a student's TypeScript, and loads QuickJS with a fixed amount of memory.

import variant from '@jitl/quickjs-wasmfile-release-sync';
import { newQuickJSWASMModuleFromVariant, newVariant, type QuickJSWASMModule } from 'quickjs-emscripten-core';
import { messageOf } from '../../../lib/errors.ts';
import { toJavaScript } from '../compile.ts';

export const memoryMiB = 128;
const initialMemoryMiB = 16;
/** A WebAssembly page is 64 KiB. */
const pagesPerMiB = 16;

/** A defect of the program itself, as opposed to a violated property. */
export class ProgramError extends Error {
  readonly kind: 'compile' | 'exception' | 'endless loop' | 'memory';
  readonly line: number | undefined;

  constructor(kind: ProgramError['kind'], message: string, line?: number) {
    super(message);
    this.kind = kind;
    this.line = line;
  }
}

/** Strips the types and keeps the line numbers. Throws a ProgramError. */
export function compile(source: string): string {
  try {
    return toJavaScript(source);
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
