// Reads the call stack of a running program, for replays and error messages.
//
// It uses a second context of the program's runtime. That shares the stack, but has its own `Error` and its own count of
// steps until the next interrupt, so the program can neither affect the reader nor be charged for it.

import type { QuickJSContext, QuickJSRuntime } from 'quickjs-emscripten-core';

/** The program's line numbers in a stack trace, innermost first and without repeats. */
export const linesIn = (stack: unknown): number[] => [
  ...new Set([...String(stack).matchAll(/program\.ts:(\d+)/g)].map(([, line]) => Number(line))),
];

export class StackReader {
  /** While this is set, an interrupt is not the program's. */
  isReading = false;
  readonly #context: QuickJSContext;

  constructor(runtime: QuickJSRuntime) {
    this.#context = runtime.newContext();
  }

  lines(): number[] {
    const context = this.#context;
    this.isReading = true;
    const result = context.evalCode('new Error().stack', 'drydock', { type: 'global' });
    this.isReading = false;
    const stack = result.error ? '' : context.getString(result.value);
    result.dispose();
    return linesIn(stack);
  }

  dispose(): void {
    this.#context.dispose();
  }
}
