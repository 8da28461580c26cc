// The correction for a file whose directory is missing.

import { shellQuote } from '../lib/shell-quote.ts';

export const mkdirHint = (directory: string): string => `Create the directory first: mkdir -p ${shellQuote(directory)}`;
