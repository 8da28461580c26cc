// Prints warnings and progress lines in Compose's format.

import type { Context } from '../docker/client.ts';
import type { Problem } from './loader/reporter.ts';

/** The prefix "FILE:LINE: ", if the problem has a place. */
export function placeText({ at }: Problem): string {
  return at ? `${at.file}:${at.line}: ` : '';
}

export function warn({ io }: Context, message: string): void {
  io.stderr(`WARN[0000] ${message}\n`);
}

export function progress({ io, flags }: Context, subject: string, state: string): void {
  if (flags.bool('quiet')) return;
  io.stderr(` ${subject}  ${state}\n`);
}
