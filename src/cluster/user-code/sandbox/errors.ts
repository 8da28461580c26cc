// The ways in which a program can fail.

import type { Thrown } from './protocol.ts';
import { linesIn } from './stack-reader.ts';

export const memoryMiB = 128;
export const maxErrorLength = 1000;

/** A defect that ends the program. */
export class ProgramError extends Error {
  readonly kind: 'compile' | 'exception' | 'endless loop' | 'memory';
  readonly line: number | undefined;

  constructor(kind: ProgramError['kind'], message: string, line?: number) {
    super(message);
    this.kind = kind;
    this.line = line;
  }
}

export function failureOf({ name = 'Error', message = '', stack }: Thrown): ProgramError {
  const [line] = linesIn(stack);
  if (/stack overflow|call stack size|too much recursion/.test(message))
    return new ProgramError('memory', 'The call stack overflowed. Look for recursion that does not end.', line);
  if (name === 'InternalError' && /out of memory|too long/.test(message))
    return new ProgramError('memory', `The program needed more than ${memoryMiB} MiB of memory.`, line);
  return new ProgramError('exception', `${name}: ${message}`.slice(0, maxErrorLength), line);
}
