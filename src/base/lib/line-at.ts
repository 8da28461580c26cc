// Converts a position in a text to its line, for error messages.

/** Lines are numbered from 1. */
export const lineAt = (text: string, offset: number): number => text.slice(0, offset).split('\n').length;
