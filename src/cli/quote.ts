import { shellQuote } from '../base/lib/shell-quote.ts';

/** Quotes a path for a command that the user will paste. cmd.exe has no single quotes. */
export const quotePath = (path: string): string => (process.platform === 'win32' ? `"${path}"` : shellQuote(path));
